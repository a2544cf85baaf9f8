package io.relais.plugins.history;

import io.relais.plugins.history.MeasurementWriter.Row;
import io.relais.spi.Point;
import io.relais.telemetry.history.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The summaries that outlive their points: one for each number field, series and quarter of an
/// hour, because every local day begins with such a quarter. They cover only deleted points.
final class Quarters {
  private static final String QUARTER = "epoch_ns(time) // 900000000000";

  private Quarters() {}

  /// Summarizes the points in a range, unless they lie within a summary. Those came a second time.
  static void add(Database database, StoredMeasurement measurement, TimeRange range)
      throws SQLException {
    measurement.onQuartersAdded();
    for (Column column : measurement.columns(Column.Kind.NUMBER)) {
      String uncovered =
"""
(FROM (SELECT *, %1$s AS quarter FROM %2$s) p
ANTI JOIN (SELECT series, since, time, %1$s AS quarter FROM %3$s WHERE slot = %4$s AND %5$s) q
  ON q.series = p.series AND q.quarter = p.quarter AND p.time BETWEEN q.since AND q.time)
"""
              .formatted(
                  QUARTER,
                  measurement.values(column, range),
                  measurement.quarters(),
                  column.slot(),
                  new TimeRange(range.from(), TimeRange.ceil(range.below(), TimeRange.QUARTER))
                      .sql());
      database.run(
          "INSERT INTO %s BY NAME SELECT *%s FROM (%s)"
              .formatted(
                  measurement.tables.quarters(),
                  measurement.tables.hasOldFormat
                      ? " EXCLUDE (" + String.join(", ", Summaries.NEW_COLUMNS) + ")"
                      : "",
                  Summaries.of(measurement, column.slot(), uncovered, TimeRange.QUARTER)));
    }
  }

  /// The table, with the columns of the current format.
  static String withAllColumns(StoredMeasurement measurement) {
    return measurement.tables.hasOldFormat
        ? "(SELECT *, NULL::DOUBLE AS second_oldest, NULL::DOUBLE AS second_newest, NULL::DOUBLE AS area FROM %s)"
            .formatted(measurement.quarters())
        : measurement.quarters();
  }

  /// Deletes the summaries that cover the values of some rows.
  static void deleteCovering(Database database, StoredMeasurement measurement, List<Row> rows)
      throws SQLException {
    List<Integer> series = new ArrayList<>();
    List<Integer> slots = new ArrayList<>();
    List<Long> times = new ArrayList<>();
    for (Row row : rows) {
      for (Point.Field field : row.point().fields()) {
        Column column = measurement.column(Column.Kind.NUMBER, field.name());
        if (column != null) {
          series.add(row.series().id);
          slots.add(column.slot());
          times.add(row.point().timeNanos());
        }
      }
    }
    database.run(
"""
DELETE FROM %s USING (SELECT unnest(?::INTEGER[]) AS s, unnest(?::INTEGER[]) AS f, unnest(?::BIGINT[]) AS t)
WHERE %s AND series = s AND slot = f AND %s = t // 900000000000 AND t BETWEEN epoch_ns(since) AND epoch_ns(time)
"""
            .formatted(measurement.tables.quarters(), measurement.isOwn(), QUARTER),
        series.toString(),
        slots.toString(),
        times.toString());
  }

  /// Leaves out the values that [#add] would. Until then, they would count beside their summaries.
  static List<Row> uncovered(
      Database database, StoredMeasurement measurement, Columns columns, List<Row> rows)
      throws SQLException {
    if (rows.stream().noneMatch(Row::isLate)) {
      return rows;
    }
    // Not the retention, because that may have become longer since the summaries were made.
    long newestNanos =
        database.number(
            "SELECT epoch_ns(time) FROM %s ORDER BY time DESC LIMIT 1"
                .formatted(measurement.quarters()),
            -1);
    List<Row> old =
        rows.stream()
            .filter(row -> row.isLate() && row.point().timeNanos() <= newestNanos)
            .toList();
    if (old.isEmpty()) {
      return rows;
    }
    Map<List<Long>, BitSet> covered = new HashMap<>(); // slots, by series and time
    database.each(
        "SELECT s, t, slot FROM %s JOIN (SELECT unnest(?::INTEGER[]) AS s, unnest(?::BIGINT[]) AS t) ON series = s AND %s = t // 900000000000 AND t BETWEEN epoch_ns(since) AND epoch_ns(time)"
            .formatted(measurement.quarters(), QUARTER),
        row ->
            covered
                .computeIfAbsent(List.of(row.getLong(1), row.getLong(2)), unused -> new BitSet())
                .set(row.getInt(3)),
        old.stream().map(row -> row.series().id).toList().toString(),
        old.stream().map(row -> row.point().timeNanos()).toList().toString());
    List<Row> uncovered = new ArrayList<>(rows.size());
    for (Row row : rows) {
      BitSet slots = covered.get(List.of((long) row.series().id, row.point().timeNanos()));
      List<Point.Field> fields = new ArrayList<>(row.point().fields());
      if (slots != null) {
        fields.removeIf(
            field -> {
              Column column = columns.of(field);
              return column == null || field.text() != null || slots.get(column.slot());
            });
      }
      if (!fields.isEmpty()) {
        uncovered.add(row.with(fields));
      }
    }
    return uncovered;
  }
}
