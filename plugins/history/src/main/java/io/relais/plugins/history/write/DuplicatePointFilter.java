package io.relais.plugins.history.write;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredPoints;
import io.relais.plugins.history.table.StoredPoints.Moment;
import io.relais.rules.history.Column;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Filters out points that the history already has, with the same series, time and values. It
/// checks only points that are not the newest of their series, so points that arrive in order cost
/// nothing.
///
/// Owner: one batch. Limits: compares against the points that [StoredPoints#find] finds, one group
/// at a time.
final class DuplicatePointFilter {
  private record Seen(Moment moment, Map<String, Object> values) {}

  private final Columns columns;
  private final boolean byValue;
  private final Set<Seen> seen = new HashSet<>();
  // for each series and timestamp, the values of all stored points, merged into one map
  private final Map<Moment, Map<String, Object>> stored = new HashMap<>();

  /// @param byValue whether to compare individual values instead of whole points. This is needed if
  ///   each element of an array in a message becomes its own point. The values outside the array
  ///   are added only to the message's newest point, so the same element can arrive again with
  ///   different fields
  DuplicatePointFilter(Columns columns, boolean byValue) {
    this.columns = columns;
    this.byValue = byValue;
  }

  List<Row> without(List<Row> rows, Database database, StoredMeasurement measurement)
      throws SQLException {
    Set<Moment> suspects =
        rows.stream().filter(Row::isLate).map(Moment::of).collect(Collectors.toSet());
    if (suspects.isEmpty()) {
      return rows;
    }
    Map<Moment, List<Integer>> indexes = new HashMap<>();
    for (int i = 0; i < rows.size(); i++) {
      Moment moment = Moment.of(rows.get(i));
      if (suspects.contains(moment)) {
        indexes.computeIfAbsent(moment, unused -> new ArrayList<>()).add(i);
      }
    }
    List<Row> fresh = new ArrayList<>(rows);
    for (StoredPoints group : StoredPoints.find(database, measurement, suspects).groups()) {
      group.read(this::remember);
      group.moments().forEach(moment -> filter(fresh, requireNonNull(indexes.remove(moment))));
      seen.clear();
      stored.clear();
    }
    indexes.values().forEach(ofMoment -> filter(fresh, ofMoment));
    fresh.removeIf(row -> row.point().fields().isEmpty());
    return fresh;
  }

  /// Removes the values that were seen before from the rows at the given indexes.
  private void filter(List<Row> rows, List<Integer> indexes) {
    for (int index : indexes) {
      Row row = rows.get(index);
      rows.set(index, row.with(unseen(Moment.of(row), row.point().fields())));
    }
  }

  private void remember(Moment moment, List<Point.Field> values) {
    var unused = unseen(moment, values);
    stored.computeIfAbsent(moment, unused2 -> new HashMap<>()).putAll(byName(values));
  }

  private List<Point.Field> unseen(Moment moment, List<Point.Field> fields) {
    if (byValue) {
      return fields.stream().filter(field -> isNew(moment, List.of(field))).toList();
    }
    return isNew(moment, fields) ? fields : List.of();
  }

  /// Whether these values are new for this series and timestamp. A subset of the stored values is
  /// not new, because a row in an imported file can have fewer fields than the stored point, or
  /// combine the fields of several points.
  private boolean isNew(Moment moment, List<Point.Field> fields) {
    Map<String, Object> values = byName(fields);
    return seen.add(new Seen(moment, values))
        && !stored.getOrDefault(moment, Map.of()).entrySet().containsAll(values.entrySet());
  }

  private Map<String, Object> byName(List<Point.Field> fields) {
    Map<String, Object> values = new HashMap<>();
    for (Point.Field field : fields) {
      Column column = columns.of(field);
      if (column != null) {
        values.put(
            field.name(),
            field.text() != null
                ? field.text()
                : columns.isInteger(column)
                    ? (Object) Columns.integer(field)
                    : (Object) field.number());
      }
    }
    return values;
  }
}
