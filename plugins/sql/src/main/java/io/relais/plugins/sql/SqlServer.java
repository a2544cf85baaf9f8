package io.relais.plugins.sql;

import static java.util.Objects.requireNonNull;

import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.spi.toolkit.ConnectionKeys;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import org.slf4j.LoggerFactory;

/// Connects to PostgreSQL, MySQL or MariaDB, for short queries.
///
/// @param isVerified whether the server must use TLS with a trusted certificate
record SqlServer(Remote remote, boolean isVerified) {
  private static final String RESPONSE_BYTES_MAX = String.valueOf(1 << 20);

  static SqlServer of(ConnectionKeys keys) {
    Remote remote = Remote.of(keys, SqlDirectory::url);
    return new SqlServer(
        remote, keys.ca() != null || (!keys.insecure() && remote.url().isExposed()));
  }

  Connection connect() throws IOException {
    SQLException last = null;
    for (ServerUrl.Address address : remote.url().addresses()) {
      var properties = new Properties();
      properties.setProperty("user", requireNonNull(remote.username()));
      properties.setProperty("password", remote.password().read());
      try {
        return remote.url().scheme().equals(SqlDirectory.POSTGRESQL)
            ? postgresql(address, properties)
            : mysql(address, properties);
      } catch (SQLException e) {
        last = e;
      }
    }
    throw new IOException(last);
  }

  private Connection postgresql(ServerUrl.Address address, Properties properties)
      throws SQLException {
    properties.setProperty("connectTimeout", String.valueOf(timeoutSeconds()));
    properties.setProperty("socketTimeout", String.valueOf(timeoutSeconds() + 1));
    properties.setProperty("maxResultBuffer", RESPONSE_BYTES_MAX);
    return PostgresDriver.connect(
        address.toString(), remote.url().path(), properties, isVerified, remote.tls().ca());
  }

  private Connection mysql(ServerUrl.Address address, Properties properties) throws SQLException {
    properties.setProperty("database", remote.url().path());
    // otherwise the driver inserts the parameters into the SQL text
    properties.setProperty("useServerPrepStmts", "true");
    properties.setProperty("connectTimeout", String.valueOf(remote.timeoutMillis()));
    properties.setProperty("socketTimeout", String.valueOf((timeoutSeconds() + 1) * 1_000));
    properties.setProperty("maxAllowedPacket", RESPONSE_BYTES_MAX);
    return MysqlDriver.connect(address.toString(), properties, isVerified, remote.tls().ca());
  }

  int timeoutSeconds() {
    return Math.ceilDiv(remote.timeoutMillis(), 1_000);
  }

  static void close(Connection connection) {
    try {
      connection.close();
    } catch (SQLException e) {
      LoggerFactory.getLogger(SqlServer.class)
          .debug("Closed a broken connection: {}", e.toString());
    }
  }

  static List<String> columns(ResultSet rows) throws SQLException {
    List<String> columns = new ArrayList<>();
    for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
      columns.add(rows.getMetaData().getColumnLabel(i).toLowerCase(Locale.ROOT));
    }
    return columns;
  }
}
