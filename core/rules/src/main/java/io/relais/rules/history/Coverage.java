package io.relais.rules.history;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Describes which messages a node's history has recorded. The nodes of a cluster compare their
/// coverages, so that a node with gaps can copy a more complete history.
///
/// @param parts the coverage of each measurement, by measurement name, ignoring case
/// @param marks what the parts do not show: earlier streams, and deletions outside a stream
public record Coverage(Map<String, Part> parts, List<Mark> marks) {
  public static final Coverage NONE = new Coverage(Map.of());

  public Coverage(Map<String, Part> parts) {
    this(parts, List.of());
  }

  /// A lasting record of what happened to the points of one stream. It outlives the measurement.
  ///
  /// @param offset how far the history had processed the stream at that time
  /// @param selection a hash of the tags of a [Kind#DELETED] mark, and otherwise 0
  public record Mark(String measurement, long stream, long offset, Kind kind, long selection) {
    /// The names are stored in the history, and sent to other nodes.
    public enum Kind {
      /// The measurement has points of this stream, but continues with another stream.
      ENDED,
      /// All points of this stream were deleted or have expired.
      EMPTIED,
      /// Series were deleted while the measurement had no rule whose stream could record that.
      DELETED,
      /// The history had processed this much of the stream when it began to keep marks. Whether it
      /// has points of earlier streams is unknown.
      INHERITED
    }
  }

  /// Describes which messages of one measurement have been recorded.
  ///
  /// @param offset the message sequence number up to which all messages have been recorded, except
  ///   for the gaps
  public record Part(long stream, long offset, List<Curves.Gap> gaps) {
    /// Whether each gap (period with missing messages) of this part lies within a gap of `other`.
    /// If so, this part has recorded every message that `other` has, up to this part's `offset`.
    public boolean includes(Part other) {
      return gaps.stream()
          .allMatch(
              gap ->
                  other.gaps.stream()
                      .anyMatch(
                          wider ->
                              wider.fromMillis() <= gap.fromMillis()
                                  && gap.toMillis() <= wider.toMillis()));
    }
  }

  /// Describes the gaps that a reader has to report.
  ///
  /// @param isRead selects measurements by name
  /// @param hasOwnTimes see [History#hasOwnTimes]. Any later gap may then lack points of the range
  /// @param belowMillis the end of the time range that is read, exclusive
  /// @return null if the chosen measurements have no gap in the range
  public @Nullable String describeGaps(
      Predicate<String> isRead, Predicate<String> hasOwnTimes, long fromMillis, long belowMillis) {
    List<Map.Entry<String, Curves.Gap>> found =
        parts.entrySet().stream()
            .filter(part -> !part.getValue().gaps.isEmpty() && isRead.test(part.getKey()))
            .flatMap(
                part -> part.getValue().gaps.stream().map(gap -> Map.entry(part.getKey(), gap)))
            .filter(
                gap ->
                    gap.getValue().toMillis() > fromMillis
                        && (gap.getValue().fromMillis() < belowMillis
                            || hasOwnTimes.test(gap.getKey())))
            .sorted(Comparator.comparingLong(gap -> gap.getValue().toMillis()))
            .toList();
    if (found.isEmpty()) {
      return null;
    }
    Curves.Gap last = found.getLast().getValue();
    return "the history lacks the points of %s that arrived %s %s%s"
        .formatted(
            found.getLast().getKey(),
            last.fromMillis() == 0
                ? "before"
                : "between " + Instant.ofEpochMilli(last.fromMillis()) + " and",
            Instant.ofEpochMilli(last.toMillis()),
            found.size() == 1 ? "" : " (the last of " + found.size() + " gaps)");
  }

  /// Writes the parts, which is all that nodes exchange before cluster format 9.
  public void write(DataOutputStream out) throws IOException {
    out.writeInt(parts.size());
    for (Map.Entry<String, Part> entry : parts.entrySet()) {
      Part part = entry.getValue();
      out.writeUTF(entry.getKey());
      out.writeLong(part.stream);
      out.writeLong(part.offset);
      out.writeInt(part.gaps.size());
      for (Curves.Gap gap : part.gaps) {
        out.writeLong(gap.fromMillis());
        out.writeLong(gap.toMillis());
      }
    }
  }

  public static Coverage read(DataInputStream in) throws IOException {
    Map<String, Part> parts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (int left = in.readInt(); left > 0; left--) {
      List<Curves.Gap> gaps = new ArrayList<>();
      parts.put(in.readUTF(), new Part(in.readLong(), in.readLong(), gaps));
      for (int more = in.readInt(); more > 0; more--) {
        gaps.add(new Curves.Gap(in.readLong(), in.readLong()));
      }
    }
    return new Coverage(parts);
  }

  public void writeMarks(DataOutputStream out) throws IOException {
    out.writeInt(marks.size());
    for (Mark mark : marks) {
      out.writeUTF(mark.measurement);
      out.writeLong(mark.stream);
      out.writeLong(mark.offset);
      out.writeUTF(mark.kind.name());
      out.writeLong(mark.selection);
    }
  }

  /// Returns these parts with the marks that [#writeMarks] has written.
  public Coverage readMarks(DataInputStream in) throws IOException {
    List<Mark> read = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      read.add(
          new Mark(
              in.readUTF(),
              in.readLong(),
              in.readLong(),
              Mark.Kind.valueOf(in.readUTF()),
              in.readLong()));
    }
    return new Coverage(parts, read);
  }
}
