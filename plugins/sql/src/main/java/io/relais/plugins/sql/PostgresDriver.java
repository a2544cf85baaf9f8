package io.relais.plugins.sql;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;

/// Connects without `DriverManager`, which does not find our driver if a plugin has called
/// `DriverManager` first.
final class PostgresDriver {
  private PostgresDriver() {}

  static Connection connect(String url, Properties properties) throws SQLException {
    try {
      // Load the class by name, because the annotations of its package are not available to the
      // compiler.
      var driver = Class.forName("org.postgresql.Driver").asSubclass(Driver.class);
      return requireNonNull(driver.getConstructor().newInstance().connect(url, properties));
    } catch (ReflectiveOperationException e) {
      throw new SQLException("The PostgreSQL driver cannot be loaded", e);
    }
  }
}
