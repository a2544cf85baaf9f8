package io.relais.plugins.sql;

import static io.relais.plugins.sql.SqlTable.POINT_ID;
import static io.relais.plugins.sql.SqlTable.TIME;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Checks that a MySQL table stores `time` and `point_id` exactly, and detects a repeated point.
/// Otherwise, the server would round times and store duplicates without an error.
///
/// Owner: the connection's thread.
final class MysqlKey {
  interface Query {
    /// @return the values of each row that are not null, by column
    List<Map<String, String>> rows(String sql) throws SQLException;
  }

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

  /// @param isRequired whether the column is `NOT NULL`, and the server never supplies its value
  void add(String name, String type, boolean isPrimary, boolean isRequired) {
    String column = name.toLowerCase(Locale.ROOT);
    types.put(column, type);
    if (isPrimary) {
      primary.add(column);
    }
    if (isRequired) {
      stable.add(column);
    }
  }

  /// Does nothing if the table lacks `time` or `point_id`, which [TableWriter] reports.
  ///
  /// @throws SQLException with the statement that repairs the table
  void check(Query query) throws SQLException {
    String time = types.get(TIME);
    String pointId = types.get(POINT_ID);
    if (time == null || pointId == null) {
      return;
    }
    if (!time.matches("(datetime|timestamp)\\(6\\).*")) {
      throw wrongType(TIME, time, "microseconds", timeRepair(time, query));
    }
    if (!pointId.matches("bigint(\\(\\d+\\))?")) {
      throw wrongType(POINT_ID, pointId, "signed 64-bit integers", modify(POINT_ID, "bigint"));
    }
    if (!identifiesPoint(primary)
        && uniqueKeys(query).stream().noneMatch(this::identifiesPoint)
        && !isView(query)) {
      throw SqlTable.lacksKey(table);
    }
  }

  private SQLException wrongType(String column, String type, String values, String repair) {
    return new SQLException(
        "the column %s of %s has the type %s, but must hold %s; %s"
            .formatted(column, table, type, values, repair));
  }

  /// A `timestamp` stays a `timestamp`. A `datetime` would get the existing times in the time zone
  /// of the operator's session, and could not be partitioned by `UNIX_TIMESTAMP`.
  private String timeRepair(String type, Query query) throws SQLException {
    if (!type.startsWith("timestamp")) {
      return modify(TIME, "datetime(6)");
    }
    // The whole clause would be too long for an error message.
    String partitions =
        isPartitionedBySeconds(query)
            ? "append the table's PARTITION BY clause, with FLOOR() around UNIX_TIMESTAMP(time), and "
            : "";
    return partitions + modify(TIME, "timestamp(6)");
  }

  private String modify(String column, String type) {
    return "run: ALTER TABLE %s MODIFY %s %s NOT NULL".formatted(table, column, type);
  }

  /// With microseconds, `UNIX_TIMESTAMP` returns a decimal, by which MySQL cannot partition.
  private boolean isPartitionedBySeconds(Query query) throws SQLException {
    return query
        .rows(
            "SELECT DISTINCT concat_ws(' ', partition_expression, subpartition_expression) AS expression FROM information_schema.partitions"
                + whereThisTable())
        .stream()
        .map(row -> row.getOrDefault("expression", ""))
        .anyMatch(
            expression -> expression.matches("(?is).*(?<!floor\\()unix_timestamp\\(\\W?time\\W.*"));
  }

  private boolean identifiesPoint(Set<String> key) {
    return key.contains(POINT_ID) && stable.containsAll(key);
  }

  private Collection<Set<String>> uniqueKeys(Query query) throws SQLException {
    Map<String, Set<String>> keys = new HashMap<>();
    for (var part : query.rows("SHOW INDEX FROM " + table + " WHERE NOT Non_unique")) {
      String column = part.getOrDefault("Column_name", ""); // an expression has none
      keys.computeIfAbsent(part.getOrDefault("Key_name", ""), unused -> new HashSet<>())
          .add(column.toLowerCase(Locale.ROOT));
    }
    return keys.values();
  }

  /// The server does not show the keys of a view's table.
  private boolean isView(Query query) throws SQLException {
    return !query
        .rows(
            "SELECT 1 FROM information_schema.tables"
                + whereThisTable()
                + " AND table_type = 'VIEW'")
        .isEmpty();
  }

  private String whereThisTable() {
    return " WHERE table_schema = DATABASE() AND table_name = " + MysqlTable.literal(unquoted);
  }
}
