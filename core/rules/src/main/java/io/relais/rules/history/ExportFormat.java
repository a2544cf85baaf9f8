package io.relais.rules.history;

/// The file formats in which recorded time series data can be exported.
public enum ExportFormat {
  /// CSV in which a `'` is put before any string that a spreadsheet would interpret as a formula.
  CSV("FORMAT csv, HEADER"),
  RAW_CSV("FORMAT csv, HEADER"),
  PARQUET("FORMAT parquet, COMPRESSION zstd, ROW_GROUP_SIZE 32768");

  public final String options;

  ExportFormat(String options) {
    this.options = options;
  }
}
