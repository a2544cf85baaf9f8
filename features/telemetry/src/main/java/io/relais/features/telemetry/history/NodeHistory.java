package io.relais.features.telemetry.history;

import io.relais.rules.history.Coverage;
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
record NodeHistory(
    String node, Map<String, Progress> progress, Coverage coverage, boolean isDamaged) {
  /// @param offset the offset of the first message that the history will still receive
  record Progress(long stream, long offset) {}

  boolean isEmpty() {
    return coverage.parts().isEmpty();
  }

  /// Returns the measurements in which `other` has points that this history neither has nor will
  /// receive from the store.
  Set<String> lackingFrom(NodeHistory other) {
    Set<String> names = new TreeSet<>();
    other
        .coverage
        .parts()
        .forEach(
            (name, part) -> {
              if (lacks(name, part)) {
                names.add(name);
              }
            });
    return names;
  }

  boolean includes(NodeHistory other) {
    return lackingFrom(other).isEmpty();
  }

  private boolean lacks(String name, Coverage.Part theirs) {
    Coverage.Part ours = coverage.parts().get(name);
    long delivered = delivered(name, theirs.stream());
    if (ours == null) {
      // If the whole stream is still waiting, nothing is missing. An empty history cannot rely on
      // that, because the other history may also have points from an earlier rule of this name.
      return delivered != 0 || isEmpty();
    }
    // A history notes a gap only when it writes the next message, so also compare the offsets.
    long written = written(name, theirs.stream());
    return !ours.includes(theirs) || (written < theirs.offset() && written < delivered);
  }

  /// Returns the offsets of the rules whose last messages this history has missed, by rule name.
  Map<String, Long> missedEnds() {
    Map<String, Long> missed = new TreeMap<>();
    progress.forEach(
        (name, at) -> {
          long written = written(name, at.stream);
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
