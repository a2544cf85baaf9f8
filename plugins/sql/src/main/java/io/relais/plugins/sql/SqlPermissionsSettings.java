package io.relais.plugins.sql;

import io.relais.connectors.permissions.PermissionSource;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a permission source in an SQL database.
public record SqlPermissionsSettings(
    @Key(
            "Address of the database: `postgresql://HOST:PORT/DATABASE`, or `mysql://HOST:PORT/DATABASE` for MySQL and MariaDB.")
        String url,
    @Key(
            "An EMQX-style query with placeholders like `${username}`, or a mosquitto-go-auth `aclquery`.")
        String query,
    @Key("User that Relais connects as.") String username,
    @Key(value = "Password for `username`.", secret = true) @Nullable String password,
    @Key(value = ConnectionKeys.PASSWORD_FILE, mustExist = true) @Nullable Path passwordFile,
    @Key(value = ConnectionKeys.CA, mustExist = true) @Nullable Path ca,
    @Key(value = ConnectionKeys.INSECURE, defaultValue = "false") boolean insecure,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements PermissionSource.Settings {
  public SqlPermissionsSettings {
    var violations = new Violations();
    violations.parses("url", () -> SqlDirectory.url(url));
    violations.parses("query", () -> SqlPermissions.parse(query));
    new ConnectionKeys(url, username, password, passwordFile, ca, null, null, insecure, timeout)
        .checkWithoutUrl(violations);
    violations.throwIfAny();
  }

  @Override
  public PermissionSource open() {
    return new SqlPermissions(
        SqlServer.of(
            new ConnectionKeys(
                url, username, password, passwordFile, ca, null, null, insecure, timeout)),
        query);
  }

  @Override
  public String toString() {
    return "SqlPermissionsSettings[%s]".formatted(url);
  }
}
