package io.relais.plugins.history;

import io.relais.telemetry.history.Column;
import java.sql.SQLException;

/// The summaries that outlive their points: one for each number field, series and quarter of an
/// hour, because every local day begins with such a quarter. They cover only deleted points.
final class Quarters {
  private static final String QUARTER = "epoch_ns(time) // 900000000000";

  private Quarters() {}

  /// Like a summary of a minute, with its first time and value, and the increase from there.
  static String creation(StoredMeasurement measurement) {
    return "CREATE TABLE IF NOT EXISTS "
        + measurement.quarters()
        + " (slot INTEGER, series INTEGER, time TIMESTAMP_NS, n INTEGER, newest DOUBLE, total DOUBLE,"
        + " low DOUBLE, high DOUBLE, since TIMESTAMP_NS, oldest DOUBLE, increase DOUBLE)";
  }

  /// What a counter has counted between two values. As in Home Assistant, it has begun again at 0
  /// if it falls by more than a tenth. A smaller fall is noise.
  static String increase(String before, String now) {
    return "CASE WHEN %2$s < %1$s - abs(%1$s) / 10 THEN %2$s ELSE coalesce(%2$s - %1$s, 0) END"
        .formatted(before, now);
  }

  /// Summarizes the points before a time, unless they lie within a summary. Those came a second
  /// time.
  static void add(Database database, StoredMeasurement measurement, long belowMillis)
      throws SQLException {
    for (Column column : measurement.columns(Column.Kind.NUMBER)) {
      database.run(
"""
INSERT INTO %1$s
SELECT %2$s, series, max(time), count(*), arg_max(v, time), sum(v), min(v), max(v),
  min(time), arg_min(v, time), sum(%3$s)
FROM (
  SELECT *, lag(v) OVER (PARTITION BY series, quarter ORDER BY time, v) AS earlier
  FROM (SELECT series, time, %4$s AS quarter, %5$s::DOUBLE AS v FROM %6$s WHERE time < %7$s AND v IS NOT NULL) p
  ANTI JOIN (SELECT *, %4$s AS quarter FROM %1$s WHERE slot = %2$s) q
    ON q.series = p.series AND q.quarter = p.quarter AND p.time BETWEEN q.since AND q.time)
GROUP BY series, quarter
"""
              .formatted(
                  measurement.quarters(),
                  column.slot(),
                  increase("earlier", "v"),
                  QUARTER,
                  Columns.sql(column),
                  measurement.points(),
                  Database.time(belowMillis)));
    }
  }
}
