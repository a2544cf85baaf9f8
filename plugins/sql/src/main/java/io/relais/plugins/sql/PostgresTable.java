package io.relais.plugins.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import tools.jackson.databind.json.JsonMapper;

/// An [SqlTable] in PostgreSQL, within a transaction that [#begin] has started.
///
/// Limits: 300 columns, so that any row fits into a PostgreSQL page.
final class PostgresTable implements SqlTable {
  private static final int COLUMNS_MAX = 300;
  private static final Map<String, Integers> INTEGERS =
      Map.of("int2", Integers.signed(16), "int4", Integers.signed(32), "int8", Integers.signed(64));
  private static final String LOCK_NOT_AVAILABLE = "55P03";
  private static final String NO_MATCHING_KEY = "42P10";

  private static final String COLUMNS =
      """
      SELECT attname, attnum, typcategory, typname, attgenerated <> '' OR attidentity = 'a'
      FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
      WHERE attrelid = to_regclass(?) AND NOT attisdropped
      """;

  private final Connection connection;
  private final String table; // quoted and schema-qualified
  private final Duration timeout;

  PostgresTable(Connection connection, String schema, String measurement, Duration timeout) {
    this.connection = connection;
    this.timeout = timeout;
    table = quote(schema) + "." + quote(identifier(measurement));
  }

  static void begin(Connection connection, Duration timeout) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      // The server must time out too, or it would keep its locks after a network failure.
      statement.execute(
          "SET LOCAL statement_timeout = %1$s; SET LOCAL idle_in_transaction_session_timeout = %1$s"
              .formatted(timeout.toMillis()));
    }
  }

  @Override
  public String name() {
    return table;
  }

  @Override
  public int columnsMax() {
    return COLUMNS_MAX;
  }

  @Override
  public String identifier(String name) {
    return SqlNames.shortened(SqlNames.storable(name), name);
  }

  @Override
  public List<Column> columns() throws SQLException {
    List<Column> columns = new ArrayList<>();
    try (PreparedStatement query = connection.prepareStatement(COLUMNS)) {
      query.setString(1, table);
      try (ResultSet result = query.executeQuery()) {
        while (result.next()) {
          Kind kind =
              switch (result.getString(3)) {
                case "N" -> Kind.NUMBER;
                case "S", "E" -> Kind.TEXT;
                default -> Kind.OTHER;
              };
          boolean isGenerated = result.getBoolean(5);
          columns.add(
              new Column(
                  result.getString(1),
                  result.getInt(2) < 0 ? Kind.SYSTEM : isGenerated ? Kind.OTHER : kind,
                  INTEGERS.get(result.getString(4))));
        }
      }
    }
    return columns;
  }

  @Override
  public void create() throws SQLException {
    execute(
        "CREATE TABLE %s (time timestamptz, point_id bigint, PRIMARY KEY (time, point_id))"
            .formatted(table));
    String timescale = timescaleSchema(connection);
    if (timescale != null) {
      execute(
          "SELECT %s.create_hypertable(?::regclass, 'time', create_default_indexes => false)"
              .formatted(timescale),
          table);
    }
  }

  /// Returns the quoted name of TimescaleDB's schema, or null if the database does not have the
  /// extension.
  static @Nullable String timescaleSchema(Connection connection) throws SQLException {
    try (Statement query = connection.createStatement();
        ResultSet result =
            query.executeQuery(
                "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'timescaledb'")) {
      return result.next() ? result.getString(1) : null;
    }
  }

  /// Commits, so that the table's readers do not wait while the rows are sent.
  @Override
  public void add(List<Addition> added) throws SQLException {
    // This lock blocks no reader or writer, so it may wait long enough to cancel an autovacuum.
    execute("LOCK TABLE " + table + " IN SHARE UPDATE EXCLUSIVE MODE");
    execute("SET LOCAL lock_timeout = '" + LOCK_TIMEOUT_SECONDS + "s'");
    try {
      execute(
          added.stream()
              .map(
                  addition ->
                      "ADD COLUMN " + quote(addition.column()) + " " + typeOf(addition.sample()))
              .collect(Collectors.joining(", ", "ALTER TABLE " + table + " ", "")));
    } catch (SQLException e) {
      throw LOCK_NOT_AVAILABLE.equals(e.getSQLState()) ? SqlTable.inUse(table, added, e) : e;
    }
    connection.commit();
    begin(connection, timeout);
  }

  private static String typeOf(Object value) {
    return value instanceof String ? "text" : value instanceof Long ? "bigint" : "double precision";
  }

  @Override
  public void insertRows(List<String> names, List<Map<String, Object>> rows) throws SQLException {
    try {
      execute(
          """
        INSERT INTO %1$s (%2$s)
        SELECT %2$s FROM json_populate_recordset(NULL::%1$s, ?::json)
        ON CONFLICT (time, point_id) DO NOTHING
        """
              .formatted(
                  table,
                  names.stream().map(PostgresTable::quote).collect(Collectors.joining(", "))),
          JsonMapper.shared().writeValueAsString(rows));
    } catch (SQLException e) {
      throw NO_MATCHING_KEY.equals(e.getSQLState()) ? SqlTable.lacksKey(table) : e;
    }
    // A deferred constraint would fail the commit, where an error does not count as a row's.
    execute("SET CONSTRAINTS ALL IMMEDIATE");
  }

  /// The causes are invalid data, a constraint, a view's check option, a limit, a trigger, a new
  /// column for a view, and row-level security. Two causes are recognized by the name of the
  /// PostgreSQL function that reported them: row-level security has the SQLSTATE of a missing
  /// privilege, and a trigger's `RAISE` can have any SQLSTATE.
  @Override
  public boolean concernsRow(SQLException failure) {
    ServerErrorMessage serverError =
        failure instanceof PSQLException known ? known.getServerErrorMessage() : null;
    return String.valueOf(failure.getSQLState()).matches("(20|21|22|23|27|44|54|P0)...|42809")
        || (serverError != null
            && String.valueOf(serverError.getRoutine())
                .matches("ExecWithCheckOptions|exec_stmt_raise"));
  }

  private static String quote(String identifier) {
    return '"' + identifier.replace("\"", "\"\"") + '"';
  }

  private void execute(String sql, String... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      statement.execute();
    }
  }
}
