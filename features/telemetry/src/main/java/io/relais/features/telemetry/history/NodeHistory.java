package io.relais.features.telemetry.history;

import io.relais.rules.history.Coverage;
import io.relais.rules.history.Coverage.Mark;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the history of one node contains.
///
/// @param progress how far the store has delivered each rule's stream to this history, by rule
///   name. It must be read before `coverage`. The history commits before the store records the
///   progress, so progress beyond the coverage then means that the history has missed messages
/// @param isDamaged whether some of the history cannot be read
/// @param hasMarks whether the coverage includes its marks, which requires cluster format 9
record NodeHistory(
    String node,
    Map<String, Progress> progress,
    Coverage coverage,
    boolean isDamaged,
    boolean hasMarks) {
  NodeHistory(String node, Map<String, Progress> progress, Coverage coverage, boolean isDamaged) {
    this(node, progress, coverage, isDamaged, true);
  }

  NodeHistory {
    // A rule that is created again can differ from its measurement in case.
    Map<String, Progress> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    byName.putAll(progress);
    progress = byName;
  }

  /// @param offset the offset of the first message that the history will still receive
  record Progress(long stream, long offset) {}

  boolean isEmpty() {
    return coverage.parts().isEmpty();
  }

  /// Returns the measurements in which `other` has points or deletions that this history neither
  /// has nor will receive from the store.
  Set<String> lackingFrom(NodeHistory other) {
    return lackingFrom(other, true);
  }

  /// Like [#lackingFrom(NodeHistory)], without the differences that are older than the marks. In
  /// version 1, each node left a removed rule at its own offset.
  Set<String> newlyLackingFrom(NodeHistory other) {
    return lackingFrom(other, false);
  }

  private Set<String> lackingFrom(NodeHistory other, boolean countsInherited) {
    var ours = new StreamMarks(coverage);
    var theirs = new StreamMarks(other.coverage);
    Set<String> names = new TreeSet<>();
    other
        .coverage
        .parts()
        .forEach(
            (name, part) -> {
              boolean isCompared =
                  hasMarks
                      && other.hasMarks
                      && (!theirs.isInherited(part.stream(), part.offset())
                          || (countsInherited && ours.knows(name, part.stream())));
              if (lacks(name, part, isCompared ? part.offset() : 0, ours)) {
                names.add(name);
              }
            });
    for (Mark mark : hasMarks ? other.coverage.marks() : List.<Mark>of()) {
      // Inherited offsets matter only as long as there are points.
      boolean isCompared =
          !theirs.isInherited(mark.stream(), mark.offset())
              || (countsInherited
                  && mark.kind() == Mark.Kind.ENDED
                  && ours.knows(mark.measurement(), mark.stream()));
      if (lacks(mark, isCompared ? mark.offset() : 0, ours, theirs)) {
        names.add(mark.measurement());
      }
    }
    return names;
  }

  boolean includes(NodeHistory other) {
    return lackingFrom(other).isEmpty();
  }

  /// @param endOffset what this history must have processed if it no longer receives the stream
  private boolean lacks(String name, Coverage.Part theirs, long endOffset, StreamMarks marks) {
    Coverage.Part ours = coverage.parts().get(name);
    long delivered = delivered(name, theirs.stream());
    long written = marks.processed(theirs.stream());
    if (ours == null && written == 0) {
      // If the whole stream is still waiting, nothing is missing. An empty history cannot rely on
      // that, because the other history may also have points from an earlier rule of this name.
      return delivered != 0 || isEmpty();
    }
    if (ours != null && !ours.includes(theirs)) {
      return true;
    }
    // A history notes a gap only when it writes the next message, so also compare the offsets.
    return written < (delivered < 0 ? endOffset : Math.min(theirs.offset(), delivered));
  }

  /// @param offset the mark's offset, or 0 if that is not compared
  private boolean lacks(Mark mark, long offset, StreamMarks ours, StreamMarks theirs) {
    long written = ours.processed(mark.stream());
    long delivered = delivered(mark.measurement(), mark.stream());
    boolean willReceiveRest = delivered >= 0 && delivered <= written;
    boolean isBehind = written < offset && !willReceiveRest;
    return switch (mark.kind()) {
      case ENDED -> isBehind;
      // The missed messages may have deleted the points of earlier streams too.
      case EMPTIED -> isBehind && theirs.emptied(mark.measurement()).anyMatch(ours::hasPoints);
      case DELETED ->
          ours.hasPoints(mark.stream())
              && !ours.hasDeleted(mark.stream(), mark.selection(), offset);
      case INHERITED -> false;
    };
  }

  /// Returns the offsets of the rules whose last messages this history has missed, by rule name.
  Map<String, Long> missedEnds() {
    Map<String, Long> missed = new TreeMap<>();
    var marks = new StreamMarks(coverage);
    progress.forEach(
        (name, at) -> {
          long written = marks.processed(at.stream);
          if (written < at.offset) {
            missed.put(name, written);
          }
        });
    return missed;
  }

  /// Whether a copy of this history would be at least as far in every stream as `other`. Otherwise,
  /// the copy would leave a gap on that node, whose store may have deleted the messages in between.
  boolean hasCaughtUpWith(NodeHistory other) {
    return other.progress.entrySet().stream()
        .allMatch(
            entry -> {
              long stream = entry.getValue().stream;
              return reached(entry.getKey(), stream) >= other.reached(entry.getKey(), stream);
            });
  }

  private long reached(String name, long stream) {
    return Math.max(written(name, stream), delivered(name, stream));
  }

  private long written(String name, long stream) {
    Coverage.Part part = coverage.parts().get(name);
    return part == null || part.stream() != stream ? 0 : part.offset();
  }

  /// @return -1 if the store no longer delivers this stream to this history
  private long delivered(String name, long stream) {
    Progress at = progress.get(name);
    return at == null || at.stream != stream ? -1 : at.offset;
  }
}
