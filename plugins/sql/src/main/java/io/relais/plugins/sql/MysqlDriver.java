package io.relais.plugins.sql;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Connects to MySQL or MariaDB.
final class MysqlDriver {
  private MysqlDriver() {}

  /// Connects with TLS, and falls back to plain text if TLS fails and verification is not required.
  /// The driver has no mode that uses TLS only if the server supports it.
  ///
  /// @param isVerified whether the server must use TLS with a trusted certificate
  static Connection connect(
      String address, Properties properties, boolean isVerified, @Nullable Path ca)
      throws SQLException {
    if (ca != null) {
      properties.setProperty("serverSslCert", CaSocketFactory.certificates(ca));
    }
    // The server must not be able to read local files, redirect the connection, or request the
    // password in plain text.
    properties.setProperty("allowLocalInfile", "false");
    properties.setProperty("permitRedirect", "false");
    properties.setProperty(
        "restrictedAuth", "mysql_native_password,caching_sha2_password,client_ed25519,parsec");
    // Without TLS, MySQL 8 accepts a login only if the driver may fetch the server's public key.
    properties.setProperty("allowPublicKeyRetrieval", String.valueOf(!isVerified));
    try {
      return connect(address, properties, isVerified ? "verify-full" : "trust");
    } catch (SQLException e) {
      for (Throwable at = e; at != null && !isVerified; at = at.getCause()) {
        if (at instanceof SSLException
            || String.valueOf(at.getMessage()).contains("ssl not enabled")) {
          return connect(address, properties, "disable");
        }
      }
      throw e;
    }
  }

  private static Connection connect(String address, Properties properties, String sslMode)
      throws SQLException {
    properties.setProperty("sslMode", sslMode);
    return requireNonNull(
        new org.mariadb.jdbc.Driver().connect("jdbc:mariadb://" + address + "/", properties));
  }
}
