package io.relais.plugins.history.table;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.duckdb.DuckDBAppender;

/// Stores and repairs the latest values of the series in a measurement. A series or column exists
/// for as long as it has a latest value. The methods must be called in a transaction.
///
/// Owner: the history's writer.
public final class LatestValues {
  private final Database database;
  private final StoredMeasurement measurement;

  public LatestValues(Database database, StoredMeasurement measurement) {
    this.database = database;
    this.measurement = measurement;
  }

  public void store() throws SQLException {
    database.run("DELETE FROM relais.latest WHERE measurement = ?", measurement.id);
    try (DuckDBAppender to = database.appender("latest")) {
      for (StoredSeries series : measurement.series.values()) {
        for (Series.Value value : series.values()) {
          to.beginRow().append(measurement.id).append(series.id).append(value.column().slot());
          to.append(value.timeNanos()).append(value.number()).append(value.text()).endRow();
        }
      }
      to.flush();
    }
  }

  /// Reloads the latest values that a deletion may have removed. It always searches the tables for
  /// a replacement, even at later times, because after a clock error, the latest value in memory
  /// may not be the one with the newest timestamp.
  ///
  /// @param deleted returns the time range in which a column may have lost values
  public void repair(Collection<StoredSeries> candidates, Function<Column, TimeRange> deleted)
      throws SQLException {
    boolean hasChanged = false;
    for (Column column : measurement.fields()) {
      TimeRange range = deleted.apply(column);
      List<StoredSeries> affected =
          candidates.stream().filter(series -> series.hasLatestIn(column, range)).toList();
      for (List<StoredSeries> group : StoredMeasurement.inGroups(affected)) {
        Map<Integer, Series.Value> found = read(column, group);
        group.forEach(series -> series.setLatest(column, found.get(series.id)));
        hasChanged = true;
      }
    }
    if (hasChanged) {
      store();
    }
  }

  private Map<Integer, Series.Value> read(Column column, List<StoredSeries> series)
      throws SQLException {
    String chosen = StoredMeasurement.isOneOf(series);
    String values =
        "SELECT series, time, %1$s AS v FROM %2$s WHERE %3$s AND %1$s IS NOT NULL"
            .formatted(Columns.sql(column), measurement.points(List.of(column)), chosen);
    boolean isText = column.kind() == Column.Kind.TEXT;
    Map<Integer, Series.Value> found = new HashMap<>();
    database.each(
        isText
            ? "SELECT series, epoch_ns(max(time)), 0, arg_max(left(v, %s), time) FROM (%s) GROUP BY series"
                .formatted(StoredSeries.TEXT_CHARS_MAX, values)
            : "SELECT series, epoch_ns(max(time)), arg_max(v, time), NULL FROM (%s UNION ALL SELECT series, time, newest FROM %s WHERE slot = %s AND %s) GROUP BY series"
                .formatted(values, measurement.quarters(), column.slot(), chosen),
        row ->
            found.put(
                row.getInt(1),
                new Series.Value(column, row.getLong(2), row.getDouble(3), row.getString(4))));
    return found;
  }
}
