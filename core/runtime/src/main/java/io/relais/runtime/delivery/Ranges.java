package io.relais.runtime.delivery;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.TreeMap;

/// A set of numbers that is stored as ranges, so its memory use grows only with the number of gaps.
///
/// Owner: the [DeliveryMachine] that created it.
final class Ranges {
  static final long NONE = Long.MAX_VALUE;

  // the start of each range, keyed by its exclusive end
  private final TreeMap<Long, Long> starts = new TreeMap<>();

  /// Adds a range of numbers, none of which may already be in the set.
  void add(long from, long below) {
    if (from < below) {
      Long before = starts.remove(from);
      starts.put(ceiling(below) == below ? endOf(below) : below, before == null ? from : before);
    }
  }

  void remove(long from, long below) {
    while (ceiling(from) < below) {
      long end = endOf(from);
      long start = requireNonNull(starts.remove(end));
      add(start, from);
      add(below, end);
    }
  }

  /// Returns the lowest number in the set that is at least `number`, or [#NONE].
  long ceiling(long number) {
    Map.Entry<Long, Long> range = starts.higherEntry(number);
    return range == null ? NONE : Math.max(number, range.getValue());
  }

  /// Returns the exclusive end of the range that contains the [#ceiling] of `number`. That range
  /// must exist.
  long endOf(long number) {
    return starts.higherKey(number);
  }
}
