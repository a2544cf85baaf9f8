package io.relais.features.influxql;

import java.util.List;
import java.util.Map;

/// One table in the result of a statement.
///
/// @param name the name of the table, or empty if it has none
/// @param hasTime whether the first column is the timestamp of each row
record ResultSeries(
    String name, Map<String, String> tags, List<String> columns, boolean hasTime, List<Row> rows) {

  static ResultSeries untimed(String name, List<String> columns, List<Row> rows) {
    return new ResultSeries(name, Map.of(), columns, false, rows);
  }
}
