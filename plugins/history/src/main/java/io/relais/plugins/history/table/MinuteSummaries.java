package io.relais.plugins.history.table;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Column;
import java.sql.SQLException;
import java.util.List;

/// The precomputed aggregates in the format of version 1.1.0, with one row per minute. They are
/// created each time a chunk (a fixed number of rows in the points table) is full. This format is
/// used instead of the `SummaryCache` until the upgrade of a cluster is finalized, so that a node
/// can still be rolled back to version 1.1.0.
public final class MinuteSummaries {
  static final String COLUMNS =
      "slot INTEGER, series INTEGER, time TIMESTAMP_NS, n INTEGER, newest DOUBLE, total DOUBLE, low DOUBLE, high DOUBLE";

  private MinuteSummaries() {}

  public static void add(Database database, StoredMeasurement measurement, int chunk)
      throws SQLException {
    for (Column column : measurement.columns(Column.Kind.NUMBER)) {
      // A sum, minimum or maximum that equals the newest value is stored as NULL, so a minute with
      // one point takes little space.
      database.run(
"""
INSERT INTO %s
SELECT %s, series, max(time), count(*), arg_max(v, time) AS newest,
  nullif(sum(v), newest), nullif(min(v), newest), nullif(max(v), newest)%s
FROM (SELECT series, time, %s AS v FROM %s WHERE chunk = ?)
WHERE v IS NOT NULL GROUP BY series, epoch_ns(time) // 60000000000 ORDER BY 2, 3
"""
              .formatted(
                  measurement.tables.cache(),
                  column.slot(),
                  measurement.andOwner(),
                  Columns.sql(column),
                  measurement.points(List.of(column))),
          chunk);
    }
  }

  /// Returns a statement that selects the one-minute aggregates that meet a condition.
  /// `Readings.totals` combines them with raw points.
  public static String select(StoredMeasurement measurement, String condition) {
    return "SELECT series, time, n, newest, coalesce(total, newest) AS total, coalesce(low, newest) AS low, coalesce(high, newest) AS high FROM %s WHERE %s"
        .formatted(measurement.cache(), condition);
  }

  /// Returns an SQL condition for the most recently written points, which have no one-minute
  /// aggregates yet.
  public static String inNewestChunk(Database database, StoredMeasurement measurement)
      throws SQLException {
    return "chunk = "
        + database.number("SELECT chunk FROM relais.measurements WHERE id = " + measurement.id, 0);
  }
}
