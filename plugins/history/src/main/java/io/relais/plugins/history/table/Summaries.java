package io.relais.plugins.history.table;

import java.util.List;

/// Builds SQL for summaries. A summary is one row that aggregates consecutive values of one numeric
/// field and series.
///
/// Besides the count, sum, minimum and maximum, a summary stores its first two and last two values.
/// These let a query combine a summary with its neighbors as if all the points were available.
public final class Summaries {
  /// The columns that earlier versions have too. `since` is the time of the first value, and `time`
  /// is the time of the last.
  static final String OLD_COLUMNS =
      "slot INTEGER, series INTEGER, time TIMESTAMP_NS, n INTEGER, newest DOUBLE, total DOUBLE, low DOUBLE, high DOUBLE, since TIMESTAMP_NS, oldest DOUBLE, increase DOUBLE";

  /// The columns that earlier versions lack, all of type DOUBLE. `area` is the integral of the
  /// value over the seconds from `since` to `time`, where each value applies until the next one.
  public static final List<String> NEW_COLUMNS = List.of("second_oldest", "second_newest", "area");

  private Summaries() {}

  /// Returns SQL for a counter's increase between two values. As in Home Assistant, a drop of more
  /// than a tenth means that the counter has restarted at 0. A smaller drop is noise.
  public static String increase(String before, String value) {
    return "(CASE WHEN %2$s < %1$s - abs(%1$s) / 10 THEN %2$s ELSE coalesce(%2$s - %1$s, 0) END)"
        .formatted(before, value);
  }

  /// Returns SQL that tests whether a value is a dip: a single low reading from which the counter
  /// recovers with its next value, as in 100, 0, 101. The result is NULL if a neighbor is missing.
  /// If `after` is more than twice `before`, as can happen with a rain gauge, the drop counts as a
  /// real reset instead. Two consecutive values are never both dips.
  public static String isDip(String before, String value, String after) {
    return "(%2$s < %1$s AND %2$s < %3$s AND %3$s BETWEEN %1$s - abs(%1$s) / 10 AND %1$s + abs(%1$s))"
        .formatted(before, value, after);
  }

  /// Returns SQL for the counter reading that precedes `value`. This is `before`, or `secondBefore`
  /// if `before` is a single low reading that must be ignored ([#isDip]).
  public static String lastGoodValue(String secondBefore, String before, String value) {
    return "(CASE WHEN %s THEN %s ELSE %s END)"
        .formatted(isDip(secondBefore, before, value), secondBefore, before);
  }

  /// Returns a statement that aggregates values into one row per field, series and time bucket. The
  /// rows are sorted so that a query for one series can skip most of them. The columns have the
  /// same names as in the tables that store these rows.
  ///
  /// @param values a table with the columns `slot` (the field's number), `series`, `time` and `v`
  public static String of(StoredMeasurement measurement, String values, long bucketMillis) {
    return
"""
SELECT slot, series, max(t) AS time, count(*) AS n, sum(v) AS total, min(v) AS low, max(v) AS high, min(t) AS since,
  max(CASE WHEN earlier IS NULL THEN v END) AS oldest, max(CASE WHEN earlier IS NULL THEN later END) AS second_oldest,
  max(CASE WHEN later IS NULL THEN v END) AS newest, max(CASE WHEN later IS NULL THEN earlier END) AS second_newest,
  sum(CASE WHEN %s THEN 0 ELSE %s END) AS increase,
  sum(earlier * (epoch_ns(t) - earlier_nanos) / 1e9) AS area%s
FROM (
  SELECT *, lag(v) OVER w AS earlier, lag(v, 2) OVER w AS second_earlier, lead(v) OVER w AS later,
    lag(epoch_ns(t)) OVER w AS earlier_nanos
  FROM (SELECT slot, series, time AS t, epoch_ns(time) // %d AS bucket, v FROM %s)
  WINDOW w AS (PARTITION BY slot, series, bucket ORDER BY t, v))
GROUP BY slot, series, bucket ORDER BY slot, series, bucket
"""
        .formatted(
            isDip("earlier", "v", "later"),
            increase(lastGoodValue("second_earlier", "earlier", "v"), "v"),
            measurement.andOwner(),
            bucketMillis * 1_000_000,
            values);
  }
}
