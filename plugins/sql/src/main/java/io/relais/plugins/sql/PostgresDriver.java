package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.net.URLEncoder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Connects without `DriverManager`, which does not find our driver if a plugin has called
/// `DriverManager` first.
final class PostgresDriver {
  private PostgresDriver() {}

  /// @param isVerified whether the server must use TLS with a trusted certificate
  static Connection connect(
      String address, String database, Properties properties, boolean isVerified, @Nullable Path ca)
      throws SQLException {
    // These are set to empty values, so the driver takes no credentials from the home directory.
    properties.setProperty("sslcert", "");
    properties.setProperty("sslkey", "");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("sslmode", isVerified ? "verify-full" : "prefer");
    if (ca != null) {
      properties.setProperty("sslfactory", CaSocketFactory.class.getName());
      properties.setProperty("sslfactoryarg", CaSocketFactory.certificates(ca));
    } else if (isVerified) {
      properties.setProperty("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    }
    properties.setProperty("ApplicationName", "Relais");
    // Disable server-side prepared statements, because the columns of a sink's table change and
    // connection poolers do not support such statements. Parameters are still sent separately from
    // the SQL text.
    properties.setProperty("prepareThreshold", "0");
    properties.setProperty("logServerErrorDetail", "false"); // the error detail could contain a row
    String url = "jdbc:postgresql://" + address + "/" + URLEncoder.encode(database, UTF_8);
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
