package io.relais.rules.history;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Describes which messages a node's history has recorded. The nodes of a cluster compare their
/// coverages, so that a node with gaps can copy a more complete history.
///
/// @param parts the coverage of each measurement, by measurement name
public record Coverage(Map<String, Part> parts) {
  public static final Coverage NONE = new Coverage(Map.of());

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
    Map<String, Part> parts = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      List<Curves.Gap> gaps = new ArrayList<>();
      parts.put(in.readUTF(), new Part(in.readLong(), in.readLong(), gaps));
      for (int more = in.readInt(); more > 0; more--) {
        gaps.add(new Curves.Gap(in.readLong(), in.readLong()));
      }
    }
    return new Coverage(parts);
  }
}
