package io.relais.plugins.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.UUID;

/// Writes time series points to MySQL or MariaDB. Each statement commits on its own: changes of a
/// table cannot be rolled back there anyway, and a lost connection then leaves no locks behind.
final class MysqlDialect implements SqlSink.Dialect {
  private static final int ACCESS_DENIED = 1142;

  private final MysqlSinkSettings destination;
  private long packetBytes;

  MysqlDialect(MysqlSinkSettings destination) {
    this.destination = destination;
  }

  @Override
  public Connection connect() throws SQLException, IOException {
    var properties = new Properties();
    properties.setProperty("user", destination.username());
    properties.setProperty("password", destination.secret().read());
    properties.setProperty("database", destination.database());
    properties.setProperty("autocommit", "true");
    String millis = String.valueOf(destination.timeout().toMillis() + 5_000);
    properties.setProperty("connectTimeout", millis);
    properties.setProperty("socketTimeout", millis);
    return MysqlDriver.connect(
        destination.hostAndPort(MysqlSinkSettings.PORT),
        properties,
        destination.verified(),
        destination.ca());
  }

  @Override
  public void begin(Connection open) throws SQLException {
    try (Statement statement = open.createStatement()) {
      // Without a strict mode, the server would truncate values. A statement that waits for a lock
      // must time out there too, or it would block the table's readers.
      statement.execute(
          "SET SESSION sql_mode = 'STRICT_ALL_TABLES', time_zone = '+00:00', lock_wait_timeout = %1$s, innodb_lock_wait_timeout = %1$s"
              .formatted(Math.max(1, destination.timeout().toSeconds())));
      try (ResultSet result = statement.executeQuery("SELECT @@max_allowed_packet")) {
        packetBytes = result.next() ? result.getLong(1) : 0;
      }
    }
  }

  @Override
  public SqlTable table(Connection open, String measurement) {
    return new MysqlTable(open, measurement, packetBytes);
  }

  /// Tries each kind of statement on a table that does not exist. The server checks the privileges
  /// first, so the error tells whether the user has them.
  @Override
  public String describe(Connection open) throws SQLException {
    String missing = "`relais " + UUID.randomUUID() + "`";
    for (String sql :
        List.of(
            "SELECT 1 FROM %1$s",
            "INSERT INTO %1$s VALUES (1)",
            "CREATE TABLE `relais check` LIKE %1$s",
            "ALTER TABLE %1$s ADD COLUMN n int")) {
      try (Statement statement = open.createStatement()) {
        statement.execute(sql.formatted(missing));
      } catch (SQLException e) {
        if (e.getErrorCode() == ACCESS_DENIED) {
          throw new SQLException(
              "'%s' lacks a privilege in the database '%s'; grant SELECT, INSERT, CREATE and ALTER on it"
                  .formatted(destination.username(), destination.database()),
              e);
        }
        if (e.getErrorCode() != MysqlTable.NO_SUCH_TABLE) {
          throw e;
        }
      }
    }
    return "%s %s lets '%s' create tables in the database '%s'."
        .formatted(
            open.getMetaData().getDatabaseProductName(),
            open.getMetaData().getDatabaseMajorVersion(),
            destination.username(),
            destination.database());
  }
}
