package io.relais.telemetry.history;

/// The files that the history can export.
public enum ExportFormat {
  /// A text that a spreadsheet would take for a formula gets a `'` before it.
  CSV("FORMAT csv, HEADER"),
  RAW_CSV("FORMAT csv, HEADER"),
  PARQUET("FORMAT parquet, COMPRESSION zstd, ROW_GROUP_SIZE 32768");

  public final String options;

  ExportFormat(String options) {
    this.options = options;
  }
}
