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

  /// The SQL comment that marks a text column as renamable. If numbers later arrive for the same
  /// field, the text column `x` is renamed to `x_text`, and the numbers go into a new column `x`.
  String RENAMABLE_COMMENT = "Relais adds _text to this name if numbers arrive";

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
  record Addition(String column, Object sample, boolean isRenamable) {}

  /// @param range null unless the column has an integer type
  record Column(String name, Kind kind, @Nullable Integers range, @Nullable String comment) {}

  /// Returns the table's name as it is written in SQL.
  String name();

  int columnsMax();

  /// Returns the column for a tag or a field.
  String identifier(String name);

  /// Reads the columns. A missing table has none, or only system columns.
  List<Column> columns() throws SQLException;

  void create() throws SQLException;

  /// Renames a column that has the [#RENAMABLE_COMMENT], and removes the comment.
  void rename(String column, String newName) throws SQLException;

  void add(List<Addition> added) throws SQLException;

  /// Inserts the rows that the table does not have yet.
  ///
  /// @param rows the values by column. The time is an `Instant`
  void insertRows(List<String> names, List<Map<String, Object>> rows) throws SQLException;

  /// Whether an error was caused by a row, and not by the server or the user's privileges.
  boolean concernsRow(SQLException failure);
}
