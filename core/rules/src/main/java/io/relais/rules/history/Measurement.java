package io.relais.rules.history;

import java.util.List;
import java.util.NavigableMap;

/// A measurement, which is like a table of time series data: the columns and series of the points
/// that one data rule produces.
public interface Measurement {
  String name();

  /// Returns the series by their [Series#key].
  NavigableMap<String, Series> series();

  List<Column> columns(Column.Kind kind);

  /// Whether a word like `unavailable` would be a missing number, and not a state. The latest value
  /// of the series decides. If it has none, any number in the field decides.
  ///
  /// @param hasNewNumbers whether the field has numbers that are not stored yet
  default boolean isNumeric(String seriesKey, String field, boolean hasNewNumbers) {
    Series series = series().get(seriesKey);
    for (Series.Value value : series == null ? List.<Series.Value>of() : series.latest()) {
      if (value.column().name().equals(field)) {
        return value.text() == null;
      }
    }
    return hasNewNumbers
        || columns(Column.Kind.NUMBER).stream().anyMatch(column -> column.name().equals(field));
  }
}
