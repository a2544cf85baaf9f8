package io.relais.features.telemetry.imports;

import io.relais.rules.rule.Unreadable;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A row of a file.
///
/// @param cells the cells by column. A cell is a `PlainValue` if the file does not specify its
///   type, and null if it is empty
/// @param tags the values that the file marks as tags
/// @param measurement the InfluxDB measurement name, or null if the file has none
/// @param hasAllTags whether the file marks every tag
record FileRow(
    Map<String, @Nullable Object> cells,
    Map<String, String> tags,
    @Nullable String measurement,
    boolean hasAllTags) {
  interface Taker {
    void take(FileRow row) throws IOException, InterruptedException, Unreadable;
  }

  /// Creates a row from its cells. InfluxDB 3 exports the measurement name as a column.
  static FileRow of(Map<String, @Nullable Object> cells) {
    Object measurement = cells.remove("iox::measurement");
    return new FileRow(cells, Map.of(), measurement == null ? null : measurement.toString(), false);
  }
}
