package io.relais.plugins.sql;

import static io.relais.plugins.sql.SqlTable.POINT_ID;
import static io.relais.plugins.sql.SqlTable.TIME;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Checks that a MySQL table stores `time` and `point_id` exactly, and detects a repeated point.
/// Otherwise, the server would round times and store duplicates without an error.
///
/// Owner: the connection's thread.
final class MysqlKey {
  private final String unquoted;
  private final String table;
  private final Map<String, String> types = new HashMap<>(); // column names are in lower case
  private final Set<String> primary = new HashSet<>();
  // the columns that have the same value each time that a point is written, and are never null
  private final Set<String> stable = new HashSet<>(Set.of(TIME, POINT_ID));

  /// @param table the quoted form of `unquoted`
  MysqlKey(String unquoted, String table) {
    this.unquoted = unquoted;
    this.table = table;
  }

  /// @param row the column's row of `SHOW COLUMNS`
  void add(String name, ResultSet row) throws SQLException {
    String column = name.toLowerCase(Locale.ROOT);
    types.put(column, row.getString("Type"));
    if (row.getString("Key").equals("PRI")) {
      primary.add(column);
    }
    if (row.getString("Null").equals("NO")
        && row.getString("Default") == null
        && row.getString("Extra").isEmpty()) {
      stable.add(column);
    }
  }

  /// Does nothing if the table lacks `time` or `point_id`, which [TableWriter] reports.
  ///
  /// @throws SQLException with the statement that repairs the table
  void check(Statement query) throws SQLException {
    String time = types.get(TIME);
    String pointId = types.get(POINT_ID);
    if (time == null || pointId == null) {
      return;
    }
    if (!time.matches("(datetime|timestamp)\\(6\\).*")) {
      throw wrongType(TIME, time, "microseconds", "datetime(6)");
    }
    if (!pointId.matches("bigint(\\(\\d+\\))?")) {
      throw wrongType(POINT_ID, pointId, "signed 64-bit integers", "bigint");
    }
    if (!identifiesPoint(primary)
        && uniqueKeys(query).stream().noneMatch(this::identifiesPoint)
        && !isView(query)) {
      throw SqlTable.lacksKey(table);
    }
  }

  private SQLException wrongType(String column, String type, String values, String rightType) {
    return new SQLException(
        "the column %1$s of %2$s has the type %3$s, but must hold %4$s; run: ALTER TABLE %2$s MODIFY %1$s %5$s NOT NULL"
            .formatted(column, table, type, values, rightType));
  }

  private boolean identifiesPoint(Set<String> key) {
    return key.contains(POINT_ID) && stable.containsAll(key);
  }

  private Collection<Set<String>> uniqueKeys(Statement query) throws SQLException {
    Map<String, Set<String>> keys = new HashMap<>();
    try (ResultSet part =
        query.executeQuery("SHOW INDEX FROM " + table + " WHERE NOT Non_unique")) {
      while (part.next()) {
        String column =
            Objects.toString(part.getString("Column_name"), ""); // null for an expression
        keys.computeIfAbsent(part.getString("Key_name"), unused -> new HashSet<>())
            .add(column.toLowerCase(Locale.ROOT));
      }
    }
    return keys.values();
  }

  /// The server does not show the keys of a view's table.
  private boolean isView(Statement query) throws SQLException {
    try (ResultSet view =
        query.executeQuery(
            "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'VIEW' AND table_name = "
                + MysqlTable.literal(unquoted))) {
      return view.next();
    }
  }
}
