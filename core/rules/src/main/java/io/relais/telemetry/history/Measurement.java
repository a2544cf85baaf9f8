package io.relais.telemetry.history;

import java.util.List;
import java.util.NavigableMap;

/// The columns and series of one rule's points.
public interface Measurement {
  String name();

  /// Returns the series by their [Series#key].
  NavigableMap<String, Series> series();

  List<Column> columns(Column.Kind kind);
}
