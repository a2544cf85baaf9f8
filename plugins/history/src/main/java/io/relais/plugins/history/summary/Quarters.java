package io.relais.plugins.history.summary;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredPoints.Moment;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.plugins.history.table.Summaries;
import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The 15-minute aggregates (summaries) that remain after their points have expired. There is one
/// per numeric field, series and quarter hour. A quarter hour is used because in every time zone, a
/// day starts on a quarter hour. These summaries never cover points that are still stored.
public final class Quarters {
  private static final String QUARTER = "epoch_ns(time) // 900000000000";

  private Quarters() {}

  /// Adds the 15-minute aggregates of the points in a range. Points that an existing aggregate
  /// already covers are skipped as duplicates.
  public static void add(Database database, StoredMeasurement measurement, TimeRange range)
      throws SQLException {
    measurement.onQuartersAdded();
    for (String numbers : measurement.numbers(range)) {
      String uncovered =
"""
(FROM (SELECT *, %1$s AS quarter FROM %2$s) p
ANTI JOIN (SELECT slot, series, since, time, %1$s AS quarter FROM %3$s WHERE %4$s) q
  ON q.slot = p.slot AND q.series = p.series AND q.quarter = p.quarter AND p.time BETWEEN q.since AND q.time)
"""
              .formatted(
                  QUARTER,
                  numbers,
                  measurement.quarters(),
                  new TimeRange(range.from(), TimeRange.ceil(range.below(), TimeRange.QUARTER))
                      .sql());
      database.run(
          "INSERT INTO %s BY NAME SELECT *%s FROM (%s)"
              .formatted(
                  measurement.tables.quarters(),
                  measurement.tables.hasOldFormat
                      ? " EXCLUDE (" + String.join(", ", Summaries.NEW_COLUMNS) + ")"
                      : "",
                  Summaries.of(measurement, uncovered, TimeRange.QUARTER)));
    }
  }

  /// Returns a table expression for the measurement's 15-minute aggregates. Columns that a table in
  /// the old format lacks are added as NULL.
  public static String withAllColumns(StoredMeasurement measurement) {
    return measurement.tables.hasOldFormat
        ? "(SELECT *, NULL::DOUBLE AS second_oldest, NULL::DOUBLE AS second_newest, NULL::DOUBLE AS area FROM %s)"
            .formatted(measurement.quarters())
        : measurement.quarters();
  }

  /// Deletes the 15-minute aggregates that cover any value in the given rows.
  public static void deleteCovering(
      Database database, StoredMeasurement measurement, List<Row> rows) throws SQLException {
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

  /// Returns the rows without the values that an existing 15-minute aggregate already covers.
  /// [#add] would skip those values when they expire, but until then, queries would count them
  /// twice.
  ///
  /// @param onReduced called for each row that loses a value
  public static List<Row> uncovered(
      Database database,
      StoredMeasurement measurement,
      Columns columns,
      List<Row> rows,
      Runnable onReduced)
      throws SQLException {
    if (rows.stream().noneMatch(Row::isLate)) {
      return rows;
    }
    // Only rows up to the time of the newest 15-minute aggregate can be covered by an aggregate.
    // That time cannot be derived from the retention, which may have been extended since the
    // aggregates were created.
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
    Map<Moment, BitSet> covered =
        coveredSlots(database, measurement, old.stream().map(Moment::of).toList());
    List<Row> uncovered = new ArrayList<>(rows.size());
    for (Row row : rows) {
      BitSet slots = covered.get(Moment.of(row));
      List<Point.Field> fields = new ArrayList<>(row.point().fields());
      if (slots != null) {
        fields.removeIf(
            field -> {
              Column column = columns.of(field);
              return column == null || field.text() != null || slots.get(column.slot());
            });
      }
      if (fields.size() < row.point().fields().size()) {
        onReduced.run();
      }
      if (!fields.isEmpty()) {
        uncovered.add(row.with(fields));
      }
    }
    return uncovered;
  }

  /// Returns the indexes of the points that have a value that an existing 15-minute aggregate
  /// already covers. [#uncovered] would remove such values.
  public static BitSet findCovered(
      Database database, StoredMeasurement measurement, List<Point> points) throws SQLException {
    Map<Integer, Moment> moments = new HashMap<>();
    for (int i = 0; i < points.size(); i++) {
      Point point = points.get(i);
      StoredSeries series = measurement.find(Series.key(point.tags()));
      if (series != null) {
        moments.put(i, new Moment(series.id, point.timeNanos()));
      }
    }
    Map<Moment, BitSet> covered = coveredSlots(database, measurement, moments.values());
    var found = new BitSet();
    moments.forEach(
        (index, moment) -> {
          BitSet slots = covered.get(moment);
          if (slots != null) {
            for (Point.Field field : points.get(index).fields()) {
              Column column = measurement.column(Column.Kind.NUMBER, field.name());
              if (field.text() != null || (column != null && slots.get(column.slot()))) {
                found.set(index);
              }
            }
          }
        });
    return found;
  }

  private static Map<Moment, BitSet> coveredSlots(
      Database database, StoredMeasurement measurement, Collection<Moment> moments)
      throws SQLException {
    Map<Moment, BitSet> covered = new HashMap<>();
    database.each(
        "SELECT s, t, slot FROM %s JOIN (SELECT unnest(?::INTEGER[]) AS s, unnest(?::BIGINT[]) AS t) ON series = s AND %s = t // 900000000000 AND t BETWEEN epoch_ns(since) AND epoch_ns(time)"
            .formatted(measurement.quarters(), QUARTER),
        row ->
            covered
                .computeIfAbsent(new Moment(row.getInt(1), row.getLong(2)), unused -> new BitSet())
                .set(row.getInt(3)),
        moments.stream().map(Moment::series).toList().toString(),
        moments.stream().map(Moment::nanos).toList().toString());
    return covered;
  }
}
