package io.relais.rules.history;

/// A tag or field of a measurement, in the InfluxDB sense of these terms. A field that has both
/// numbers and strings has two columns.
///
/// @param slot a small number that identifies the column within the measurement
/// @param label the column's name in SQL, which is unique even if case is ignored

public record Column(int slot, Kind kind, String name, String label) {
  public enum Kind {
    TAG,
    NUMBER,
    TEXT
  }
}
