package io.relais.plugins.sql;

import io.relais.connectors.directory.Directory;
import io.relais.connectors.directory.HashConfiguration;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a user directory in an SQL database.
public record SqlDirectorySettings(
    @Key(
            "Address of the database: `postgresql://HOST:PORT/DATABASE`, or `mysql://HOST:PORT/DATABASE` for MySQL and MariaDB.")
        String url,
    @Key(
            "Query that returns the columns `username`, `password_hash` and optionally `salt` and `groups`. It can contain `${username}` and `${clientid}`.")
        String query,
    @Key("How the passwords in the database are hashed.") HashConfiguration hash,
    @Key("User that Relais connects as.") String username,
    @Key(value = "Password for `username`.", secret = true) @Nullable String password,
    @Key(value = ConnectionKeys.PASSWORD_FILE, mustExist = true) @Nullable Path passwordFile,
    @Key(value = ConnectionKeys.CA, mustExist = true) @Nullable Path ca,
    @Key(value = ConnectionKeys.INSECURE, defaultValue = "false") boolean insecure,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements Directory.Settings {

  public SqlDirectorySettings {
    Violations violations = new Violations();
    violations.parses("url", () -> SqlDirectory.url(url));
    violations.parses("query", () -> SqlQuery.parse(query));
    new ConnectionKeys(url, username, password, passwordFile, ca, null, null, insecure, timeout)
        .checkWithoutUrl(violations);
    violations.throwIfAny();
  }

  @Override
  public int rank() {
    return 1;
  }

  @Override
  public Directory directory() {
    var server =
        SqlServer.of(
            new ConnectionKeys(
                url, username, password, passwordFile, ca, null, null, insecure, timeout));
    return new SqlDirectory(
        server.remote(), server.isVerified(), SqlQuery.parse(query), hash.format());
  }

  @Override
  public String toString() {
    return "SqlDirectorySettings[%s]".formatted(url);
  }
}
