package io.relais.telemetry.history;

/// A tag or field of a measurement. A field that has both numbers and texts has two columns.
///
/// @param slot a small number that is unique in the measurement
/// @param label its name in SQL, which is unique even if case is ignored
public record Column(int slot, Kind kind, String name, String label) {
  public enum Kind {
    TAG,
    NUMBER,
    TEXT
  }

  /// Its value in SQL. Tags need the table of series as `s`.
  String sql() {
    return kind == Kind.TAG
        ? "json_extract_string(s.tags, "
            + Database.text("/" + name.replace("~", "~0").replace("/", "~1"))
            + ")"
        : "c" + slot;
  }

  String labeled() {
    return sql() + " AS " + Database.name(label);
  }
}
