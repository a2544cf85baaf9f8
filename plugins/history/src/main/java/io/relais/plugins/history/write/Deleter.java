package io.relais.plugins.history.write;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.Slice;
import io.relais.plugins.history.table.Spacers;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredPoints;
import io.relais.plugins.history.table.StoredPoints.Moment;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.plugins.history.table.Tables;
import io.relais.rules.history.Column;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.TagFilter;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Deletes series and time ranges of one measurement on request. The offset of the last processed
/// message is kept, so that the deleted points are not written again from their messages.
///
/// Owner: the history's writer. Any thread may call [#preview].
public final class Deleter {
  private final Database database;
  private final MeasurementWriter writer;
  private final StoredMeasurement measurement;

  public Deleter(Database database, MeasurementWriter writer) {
    this.database = database;
    this.writer = writer;
    measurement = writer.measurement;
  }

  public Deletion.Extent preview(Deletion deletion) throws SQLException {
    String series = isOfSeries(deletion.tags());
    List<Column> fields = fields(deletion);
    long points =
        measurement.count(
            database,
            String.join(" AND ", series, range(deletion).sql(), measurement.tables.hasAny(fields)));
    return database.read(
        "SELECT count(*), epoch_ns(min(since)) // 1000000, epoch_ns(max(time)) // 1000000 + 1 FROM %s WHERE %s AND %s AND %s"
            .formatted(measurement.quarters(), series, isOfSlots(fields), overlaps(deletion)),
        row ->
            !row.next() || row.getLong(1) == 0
                ? new Deletion.Extent(points, 0, deletion.fromMillis(), deletion.belowMillis())
                : new Deletion.Extent(
                    points,
                    row.getLong(1),
                    Math.min(
                        deletion.fromMillis(), TimeRange.floor(row.getLong(2), TimeRange.QUARTER)),
                    Math.max(
                        deletion.belowMillis(),
                        TimeRange.ceil(row.getLong(3), TimeRange.QUARTER))));
  }

  /// Deletes series for a request that no stream records, and leaves a mark for the nodes that miss
  /// the request.
  ///
  /// @return the number of deleted series
  public int deleteSeries(TagFilter tags) throws SQLException {
    return deleteSeries(tags, () -> Marks.onDeleted(database, measurement.id, tags));
  }

  private int deleteSeries(TagFilter tags, Database.Work mark) throws SQLException {
    List<StoredSeries> chosen = measurement.series(tags);
    database.inTransaction(
        () -> {
          mark.run();
          if (tags.tags().isEmpty()) {
            deleteRows("true");
            // The missed points would have been deleted too.
            database.run("DELETE FROM relais.gaps WHERE measurement = ?", measurement.id);
          }
          for (List<StoredSeries> group : StoredMeasurement.inGroups(chosen)) {
            deleteRows("abs(series) IN " + StoredMeasurement.ids(group));
          }
          writer.deleteSeriesRows(chosen);
        });
    writer.forget(chosen);
    return chosen.size();
  }

  private void deleteRows(String condition) throws SQLException {
    Tables tables = measurement.tables;
    for (String table : List.of(tables.points(), tables.cache(), tables.quarters())) {
      measurement.delete(database, table, condition);
    }
  }

  /// Deletes values in several short transactions, because DuckDB keeps the old values of an update
  /// in memory until it commits.
  public void delete(Deletion deletion) throws SQLException {
    if (deletion.isOfWholeSeries()) {
      var unused = deleteSeries(deletion.tags(), () -> {});
      return;
    }
    List<Column> fields = fields(deletion);
    List<StoredSeries> chosen = measurement.series(deletion.tags());
    if (fields.isEmpty() || chosen.isEmpty()) {
      return;
    }
    String series = isOfSeries(deletion.tags());
    database.inTransaction(
        writer.latest::store); // so that a crash cannot leave a series without latest values
    TimeRange left = range(deletion);
    for (Slice slice;
        (slice = Slice.first(database, measurement, left, 10 * Slice.VALUES)) != null; ) {
      TimeRange range = slice.range();
      if (fields.size() < measurement.fields().size()) {
        rewriteLargePoints(fields, chosen, range);
      }
      database.inTransaction(
          () -> {
            deleteValues(fields, series + " AND " + range.sql());
            writer.cache.onDeleted(range, series + " AND " + isOfSlots(fields));
          });
      left = new TimeRange(range.below(), left.below());
    }
    // Expired points remain only as 15-minute aggregates. An aggregate that overlaps the range is
    // deleted as a whole, so values up to 15 minutes after the range can be lost too.
    var reached =
        new TimeRange(
            deletion.fromMillis(),
            Math.min(TimeRange.ALL.below(), deletion.belowMillis() + TimeRange.QUARTER));
    database.inTransaction(
        () -> {
          measurement.delete(
              database,
              measurement.tables.quarters(),
              String.join(" AND ", series, isOfSlots(fields), overlaps(deletion)));
          writer.latest.repair(chosen, unused -> reached);
        });
    writer.removeEmptySeries();
  }

  /// Removes fields from the points that have [Spacers]. An UPDATE would hold all these points in
  /// memory, and can separate them from their spacers.
  private void rewriteLargePoints(List<Column> fields, List<StoredSeries> chosen, TimeRange range)
      throws SQLException {
    Map<Integer, StoredSeries> byId = new HashMap<>();
    chosen.forEach(series -> byId.put(series.id, series));
    List<Moment> moments = new ArrayList<>();
    database.each(
        "SELECT DISTINCT epoch_ns(time), -series FROM %s WHERE %s AND %s ORDER BY 1, 2"
            .formatted(measurement.points(List.of()), Spacers.IS_SPACER, range.sql()),
        row -> moments.add(new Moment(row.getInt(2), row.getLong(1))));
    moments.removeIf(moment -> !byId.containsKey(moment.series()));
    Set<String> names = fields.stream().map(Column::name).collect(toSet());
    for (List<Moment> part : StoredMeasurement.inGroups(moments)) {
      StoredPoints.Found found = StoredPoints.find(database, measurement, part);
      for (StoredPoints group : found.groups()) {
        if (found.isComplete() && !group.isTooLarge()) {
          rewrite(group, names, byId);
        }
      }
    }
  }

  private void rewrite(StoredPoints group, Set<String> deleted, Map<Integer, StoredSeries> byId)
      throws SQLException {
    List<Row> rows = new ArrayList<>();
    group.read(
        (moment, values) -> {
          StoredSeries series = requireNonNull(byId.get(moment.series()));
          rows.add(new Row(series, new Point(moment.nanos(), new TreeMap<>(), values), true));
        });
    boolean hasChanged = false;
    for (Row row : rows) {
      hasChanged |= row.point().fields().removeIf(value -> deleted.contains(value.name()));
    }
    if (hasChanged) {
      rows.removeIf(row -> row.point().fields().isEmpty());
      writer.replace(group, rows);
    }
  }

  /// Deletes the points that have only the given fields, and clears these fields in the remaining
  /// points.
  private void deleteValues(List<Column> fields, String condition) throws SQLException {
    Tables tables = measurement.tables;
    List<Column> others =
        measurement.fields().stream().filter(field -> !fields.contains(field)).toList();
    measurement.delete(
        database,
        tables.points(),
        others.isEmpty()
            ? condition
            : "%s AND %s AND NOT %s".formatted(condition, Spacers.IS_POINT, tables.hasAny(others)));
    if (!others.isEmpty()) {
      database.run(
          "UPDATE %s SET %s WHERE %s AND %s AND %s"
              .formatted(
                  tables.points(),
                  tables.clear(fields),
                  measurement.isOwn(),
                  condition,
                  tables.hasAny(fields)));
    }
  }

  private List<Column> fields(Deletion deletion) {
    return measurement.fields().stream()
        .filter(field -> deletion.field() == null || field.name().equals(deletion.field()))
        .toList();
  }

  private static TimeRange range(Deletion deletion) {
    return new TimeRange(deletion.fromMillis(), deletion.belowMillis());
  }

  private String isOfSeries(TagFilter tags) {
    return tags.tags().isEmpty() ? "true" : StoredMeasurement.isOneOf(measurement.series(tags));
  }

  private static String isOfSlots(List<Column> fields) {
    return fields.stream()
        .map(field -> ", " + field.slot())
        .collect(joining("", "slot IN (-1", ")"));
  }

  private static String overlaps(Deletion deletion) {
    return "time >= %s AND since < %s"
        .formatted(Database.time(deletion.fromMillis()), Database.time(deletion.belowMillis()));
  }
}
