package io.relais.runtime.delivery;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.TreeMap;

/// A set of numbers, whose memory grows only with its gaps.
///
/// Owner: its [DeliveryMachine].
final class Ranges {
  static final long NONE = Long.MAX_VALUE;

  private final TreeMap<Long, Long> starts = new TreeMap<>(); // by the number after each range

  /// The numbers must not be in the set.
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

  /// The lowest member that is not below a number, or [#NONE].
  long ceiling(long number) {
    Map.Entry<Long, Long> range = starts.higherEntry(number);
    return range == null ? NONE : Math.max(number, range.getValue());
  }

  /// The first gap after [#ceiling], which must exist.
  long endOf(long number) {
    return starts.higherKey(number);
  }
}
