package io.relais.plugins.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The SQL table for one measurement (a named set of time series points, as in InfluxDB), in the
/// dialect of its server, for the duration of one write.
///
/// Owner: the connection's thread.
interface SqlTable {
  String TIME = "time";
  String POINT_ID = "point_id";

  /// How long a change of the table may wait for its lock. The table's readers queue up behind it.
  int LOCK_TIMEOUT_SECONDS = 1;

  enum Kind {
    NUMBER,
    TEXT,
    OTHER,

    /// A column of the server, which occupies its name but does not count toward the limit.
    SYSTEM
  }

  /// The values that an integer column can hold.
  record Integers(long min, long max) {
    static Integers signed(int bits) {
      return new Integers(-1L << (bits - 1), ~(-1L << (bits - 1)));
    }
  }

  /// A column that the table needs.
  ///
  /// @param sample its first value: a `String`, a `Long` or a `Double`
  record Addition(String column, Object sample) {}

  /// @param range null unless the column has an integer type
  record Column(String name, Kind kind, @Nullable Integers range) {}

  /// Returns the table's name as it is written in SQL.
  String name();

  int columnsMax();

  /// Returns the column for a tag or a field.
  String identifier(String name);

  /// Reads the columns. A missing table has none, or only system columns.
  List<Column> columns() throws SQLException;

  void create() throws SQLException;

  void add(List<Addition> added) throws SQLException;

  /// Inserts the rows that the table does not have yet.
  ///
  /// @param rows the values by column. The time is an `Instant`
  void insertRows(List<String> names, List<Map<String, Object>> rows) throws SQLException;

  /// Whether an error was caused by a row, and not by the server or the user's privileges.
  boolean concernsRow(SQLException failure);

  static SQLException inUse(String table, List<Addition> added, SQLException lockTimeout) {
    return new SQLException(
        "cannot add the column %s to %s while another session, such as a dump, is using the table"
            .formatted(added.getFirst().column(), table),
        lockTimeout);
  }

  static SQLException lacksKey(String table) {
    return new SQLException(
        "the table %1$s has no unique key on time and point_id; delete any rows that repeat both, drop any unique key that different points can violate, and run: ALTER TABLE %1$s ADD UNIQUE (time, point_id)"
            .formatted(table));
  }
}
