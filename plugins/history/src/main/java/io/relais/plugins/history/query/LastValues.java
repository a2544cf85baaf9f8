package io.relais.plugins.history.query;

import io.relais.plugins.history.table.DatabaseMeasurement;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.rules.history.Column;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes `last()` from the latest values in memory, because one statement for each of hundreds
/// of measurements or fields would take seconds. This works only for database rules (data rules
/// that InfluxDB clients write to). For other data rules, the latest value in memory does not
/// always have the newest timestamp.
final class LastValues {

  private LastValues() {}

  /// Passes the last value of each `GROUP BY` group to `consumer`, if that value is known from
  /// memory.
  ///
  /// @param scan a scan in which every series has the field
  /// @return the scan for the remaining groups, which must be read from the database
  static Scan read(Scan scan, Column field, Snapshot.PointConsumer consumer) {
    if (!(scan.measurement() instanceof DatabaseMeasurement) || scan.filter() != null) {
      return scan;
    }
    StoredMeasurement database = DatabaseMeasurement.stored(scan.measurement());
    ValueType type = DatabaseMeasurement.numberType(scan.measurement(), field).valueType(field);
    List<List<Series>> remainingGroups = new ArrayList<>(scan.groups());
    for (int group = 0; group < remainingGroups.size(); group++) {
      StoredSeries series = newestSeries(remainingGroups.get(group), field);
      Series.Value value = series == null ? null : series.latest(field);
      if (series == null
          || value == null
          || value.timeNanos() > scan.toNanos()
          || !isExact(database, series, type, value)) {
        continue;
      }
      remainingGroups.set(group, List.of());
      if (value.timeNanos() >= scan.fromNanos()) {
        @Nullable Object[] values = {
          value.text() == null ? type.convert(value.number()) : value.text()
        };
        scan.budget().chargeRow(values);
        consumer.accept(group, series, value.timeNanos(), values);
      }
    }
    return scan.withGroups(remainingGroups);
  }

  /// @return the series with the newest value of the field, or null if there is none or several are
  ///   tied
  private static @Nullable StoredSeries newestSeries(List<Series> group, Column field) {
    StoredSeries newest = null;
    long newestNanos = Long.MIN_VALUE;
    for (Series member : group) {
      var series = (StoredSeries) member;
      Series.Value value = series.latest(field);
      if (value != null && value.timeNanos() >= newestNanos) {
        newest = value.timeNanos() == newestNanos ? null : series;
        newestNanos = value.timeNanos();
      }
    }
    return newest;
  }

  /// Whether the latest value in memory is exactly the stored value. Memory holds only the
  /// beginning of a long string, and holds an integer as a double. Also, if the series has both
  /// numbers and strings in this field, a value of the other type may have replaced this one.
  private static boolean isExact(
      StoredMeasurement database, StoredSeries series, ValueType type, Series.Value value) {
    String text = value.text();
    if (series.has(
        database.column(
            text == null ? Column.Kind.TEXT : Column.Kind.NUMBER, value.column().name()))) {
      return false;
    }
    return !StoredSeries.mayBeApproximate(value) || type == ValueType.FLOAT;
  }
}
