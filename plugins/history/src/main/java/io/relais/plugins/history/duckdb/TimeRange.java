package io.relais.plugins.history.duckdb;

import io.relais.rules.history.Deletion;
import java.util.List;

/// A time range in epoch milliseconds.
///
/// @param below the end of the range (exclusive)
public record TimeRange(long from, long below) {
  public static final long MINUTE = 60_000;
  public static final long QUARTER = 15 * MINUTE;
  public static final long HOUR = 60 * MINUTE;
  public static final long DAY = 24 * HOUR;
  public static final TimeRange ALL = new TimeRange(0, Deletion.END_MILLIS);

  public static long floor(long millis, long unit) {
    return Math.floorDiv(millis, unit) * unit;
  }

  public static long ceil(long millis, long unit) {
    return Math.ceilDiv(millis, unit) * unit;
  }

  public boolean isEmpty() {
    return from >= below;
  }

  public boolean containsNanos(long nanos) {
    long millis = Math.floorDiv(nanos, 1_000_000);
    return from <= millis && millis < below;
  }

  /// Returns an SQL condition that limits the `time` column to this range.
  public String sql() {
    return "time >= " + Database.time(from) + " AND time < " + Database.time(below);
  }

  /// Returns an SQL condition that matches any of the ranges, which must be sorted and must not
  /// overlap. The cost per row is logarithmic in the number of ranges.
  public static String sql(List<TimeRange> ranges) {
    if (ranges.size() == 1) {
      return ranges.getFirst().sql();
    }
    return new TimeRange(ranges.getFirst().from, ranges.getLast().below).sql()
        + " AND "
        + binarySearch(ranges);
  }

  private static String binarySearch(List<TimeRange> ranges) {
    if (ranges.size() == 1) {
      return ranges.getFirst().sql();
    }
    int middle = ranges.size() / 2;
    return "CASE WHEN time < %s THEN %s ELSE %s END"
        .formatted(
            Database.time(ranges.get(middle).from),
            binarySearch(ranges.subList(0, middle)),
            binarySearch(ranges.subList(middle, ranges.size())));
  }
}
