package io.relais.telemetry.history;

/// A tag or field of a measurement. A field that has both numbers and strings has two columns.
///
/// @param slot a small number that is unique within the measurement
/// @param label the column's name in SQL, which is unique even if case is ignored

public record Column(int slot, Kind kind, String name, String label) {
  public enum Kind {
    TAG,
    NUMBER,
    TEXT
  }
}
