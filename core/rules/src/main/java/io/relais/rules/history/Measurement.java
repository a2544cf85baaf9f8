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
}
