package io.relais.plugins.history.write;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredPoints;
import io.relais.plugins.history.table.StoredPoints.Moment;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// New rows, merged with each other and with the stored points that have the same series and time.
/// The last value of each field wins.
///
/// @param rows the rows to append
/// @param replaced the stored points to delete first, or null if there are none
record PointMerge(List<Row> rows, @Nullable StoredPoints replaced) {
  /// Merges the rows, but looks up stored points only for the rows that are not the newest of their
  /// series ([Row#isLate]). So points that arrive in order cost nothing.
  ///
  /// @return null if too many stored points have the same timestamps
  static @Nullable PointMerge ofLateRows(
      Database database, StoredMeasurement measurement, List<Row> rows) throws SQLException {
    Set<Moment> late =
        rows.stream().filter(Row::isLate).map(Moment::of).collect(Collectors.toSet());
    return of(database, measurement, rows, late);
  }

  /// @param moments the series and timestamps for which a point may already exist
  /// @return null if too many stored points have the same timestamps
  static @Nullable PointMerge of(
      Database database, StoredMeasurement measurement, List<Row> rows, Set<Moment> moments)
      throws SQLException {
    if (moments.isEmpty()) {
      return new PointMerge(rows, null);
    }
    Map<Moment, Row> merged = new LinkedHashMap<>();
    for (Row row : rows) {
      merged.merge(
          Moment.of(row), row, (earlier, later) -> joined(earlier.point().fields(), later));
    }
    Set<Moment> matched = new HashSet<>();
    List<Row> result = new ArrayList<>();
    boolean isComplete =
        new StoredPoints(database, measurement, List.copyOf(moments))
            .read(
                (moment, values) -> {
                  Row replacement = requireNonNull(merged.get(moment));
                  // Several stored points can have the same series and time, except in a data rule
                  // that InfluxDB clients write to. The first of them receives the new values, and
                  // the others lose their values for those fields.
                  result.add(
                      matched.add(moment)
                          ? joined(values, replacement)
                          : replacement.with(without(values, replacement)));
                });
    if (!isComplete) {
      return null;
    }
    merged.keySet().removeAll(matched);
    result.removeIf(row -> row.point().fields().isEmpty());
    result.addAll(merged.values());
    return new PointMerge(
        result,
        matched.isEmpty() ? null : new StoredPoints(database, measurement, List.copyOf(matched)));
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
