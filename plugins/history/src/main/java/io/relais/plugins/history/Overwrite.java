package io.relais.plugins.history;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.MeasurementWriter.Admitted;
import io.relais.plugins.history.MeasurementWriter.Row;
import io.relais.plugins.history.StoredPoints.Moment;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Stores a batch whose values replace those with the same series, time and field. The other values
/// of a stored point stay with it.
///
/// Owner: the writer of the history, for one batch.
final class Overwrite {
  private final Database database;
  private final MeasurementWriter writer;
  private final Admitted admitted;
  private final Map<Moment, Row> replacements = new LinkedHashMap<>();

  Overwrite(Database database, Admitted admitted) {
    this.database = database;
    this.admitted = admitted;
    writer = admitted.writer();
    for (Row row : admitted.rows()) {
      replacements.merge(
          Moment.of(row), row, (earlier, later) -> joined(earlier.point().fields(), later));
    }
  }

  /// @return false if too many stored points have the same times. Only the offset is stored then
  boolean run() throws SQLException {
    if (replacements.isEmpty()) {
      database.inTransaction(() -> store(List.of()));
      return true;
    }
    var stored = new StoredPoints(database, writer.measurement, List.copyOf(replacements.keySet()));
    Map<Moment, Row> unmatched = new LinkedHashMap<>(replacements);
    List<Row> rows = new ArrayList<>();
    boolean isComplete =
        stored.read(
            (moment, values) -> {
              Row replacement = requireNonNull(replacements.get(moment));
              Row row =
                  unmatched.remove(moment) == null
                      ? replacement.with(without(values, replacement))
                      : joined(values, replacement);
              if (!row.point().fields().isEmpty()) {
                rows.add(row);
              }
            });
    rows.addAll(unmatched.values());
    database.inTransaction(
        () -> {
          if (isComplete) {
            stored.delete();
            Quarters.deleteCovering(
                database, writer.measurement, List.copyOf(replacements.values()));
          }
          store(isComplete ? rows : List.of());
          repairLatestValues();
        });
    writer.removeEmptySeries();
    return isComplete;
  }

  private void store(List<Row> rows) throws SQLException {
    MeasurementWriter.store(
        database, List.of(new Admitted(writer, admitted.batch(), admitted.added(), rows)));
  }

  /// A latest value may have been a text that is now a number, or the end of a deleted summary.
  private void repairLatestValues() throws SQLException {
    LongSummaryStatistics times =
        replacements.keySet().stream()
            .mapToLong(moment -> moment.nanos() / 1_000_000)
            .summaryStatistics();
    var reached = new TimeRange(times.getMin(), times.getMax() + TimeRange.QUARTER);
    writer.latest.repair(
        replacements.values().stream().map(Row::series).collect(Collectors.toSet()),
        unused -> reached);
  }

  private static Row joined(List<Point.Field> values, Row replacement) {
    List<Point.Field> all = new ArrayList<>(without(values, replacement));
    all.addAll(replacement.point().fields());
    return replacement.with(all);
  }

  private static List<Point.Field> without(List<Point.Field> values, Row replacement) {
    Set<String> replaced =
        replacement.point().fields().stream().map(Point.Field::name).collect(Collectors.toSet());
    return values.stream().filter(value -> !replaced.contains(value.name())).toList();
  }
}
