package io.relais.plugins.history.table;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The oldest part of a time range, small enough for one short transaction.
///
/// @param firstMillis the time of its first point
public record Slice(TimeRange range, long firstMillis, long points) {
  /// The usual limit on the number of values that one transaction processes. Aggregating this many
  /// values takes a fraction of a second.
  public static final long VALUES = 500_000;

  private static final long SHORTEST_MILLIS = 1_000;
  private static final long[] UNITS = {TimeRange.HOUR, TimeRange.QUARTER, TimeRange.MINUTE};

  /// Returns the first slice of a range. It ends on a whole hour, quarter hour or minute if the
  /// limit on values allows.
  ///
  /// @return null if the range has no points
  public static @Nullable Slice first(
      Database database, StoredMeasurement measurement, TimeRange of, long valuesMax)
      throws SQLException {
    long first =
        database.number(
            "SELECT epoch_ns(time) // 1000000 FROM %s WHERE %s ORDER BY time LIMIT 1"
                .formatted(measurement.points(List.of()), of.sql()),
            -1);
    if (first < 0) {
      return null;
    }
    long length = TimeRange.MINUTE;
    boolean hasShrunk = false;
    while (true) {
      var range = new TimeRange(of.from(), Math.min(of.below(), end(first, length)));
      long points = measurement.count(database, range.sql());
      long values = measurement.countValues(database, range, points);
      long covered = range.below() - first;
      if (values > valuesMax && covered > SHORTEST_MILLIS) {
        length = Math.max(SHORTEST_MILLIS, (long) (0.8 * covered * valuesMax / values));
        hasShrunk = true;
      } else if (!hasShrunk && values < valuesMax / 3 && range.below() < of.below()) {
        length *= Math.clamp(valuesMax * 3 / 4 / values, 2, 100);
      } else {
        return new Slice(range, first, points);
      }
    }
  }

  private static long end(long first, long length) {
    for (long unit : UNITS) {
      if (unit <= length) {
        return TimeRange.floor(first + length, unit);
      }
    }
    return first + length;
  }
}
