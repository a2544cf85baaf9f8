package io.relais.plugins.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Properties;

/// Writes time series points to PostgreSQL. The rows of each part of a batch are one transaction.
final class PostgresDialect implements SqlSink.Dialect {
  private final PostgresSinkSettings destination;

  PostgresDialect(PostgresSinkSettings destination) {
    this.destination = destination;
  }

  @Override
  public SqlTable table(Connection open, String measurement) {
    return new PostgresTable(open, destination.schema(), measurement, destination.timeout());
  }

  @Override
  public String describe(Connection open) throws SQLException {
    try (PreparedStatement query =
        open.prepareStatement("SELECT has_schema_privilege(?, 'CREATE')")) {
      query.setString(1, destination.schema());
      try (ResultSet result = query.executeQuery()) {
        if (!result.next() || !result.getBoolean(1)) {
          throw new SQLException(
              "'%s' may not create tables in the schema '%s'; grant CREATE on it"
                  .formatted(destination.username(), destination.schema()));
        }
      }
    }
    return "PostgreSQL %d%s lets '%s' create tables in the schema '%s'."
        .formatted(
            open.getMetaData().getDatabaseMajorVersion(),
            PostgresTable.timescaleSchema(open) == null ? "" : " with TimescaleDB",
            destination.username(),
            destination.schema());
  }

  @Override
  public void begin(Connection open) throws SQLException {
    PostgresTable.begin(open, destination.timeout());
  }

  @Override
  public Connection connect() throws SQLException, IOException {
    var properties = new Properties();
    properties.setProperty("user", destination.username());
    // This is set even if empty, so the driver takes no password from the home directory.
    properties.setProperty("password", destination.secret().read());
    properties.setProperty("socketTimeout", String.valueOf(destination.timeout().toSeconds() + 5));
    properties.setProperty("maxResultBuffer", "1M");
    return PostgresDriver.connect(
        destination.hostAndPort(PostgresSinkSettings.PORT),
        destination.database(),
        properties,
        destination.verified(),
        destination.ca());
  }
}
