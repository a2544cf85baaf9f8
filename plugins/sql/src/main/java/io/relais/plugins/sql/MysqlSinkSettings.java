package io.relais.plugins.sql;

import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a sink that writes to a database of MySQL or MariaDB.
@NewKey(7)
public record MysqlSinkSettings(
    @Key(value = "Address of the server: `mysql://HOST:PORT`.", example = "mysql://127.0.0.1:3306")
        String url,
    @Key("Database that contains the tables.") String database,
    @Key(ConnectionKeys.USERNAME) String username,
    @Key(value = "Password for `username`.", secret = true) @Nullable String password,
    @Key(value = ConnectionKeys.PASSWORD_FILE, mustExist = true, setBy = SetBy.FILE)
        @Nullable Path passwordFile,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout,
    @Key(value = ConnectionKeys.CA, mustExist = true) @Nullable Path ca,
    @Key(
            value =
                "Allows a connection to another machine without verified TLS. Anyone on the network path"
                    + " can then read the data.",
            defaultValue = "false")
        boolean insecure)
    implements SqlSinkSettings {
  static final int PORT = 3306;

  public MysqlSinkSettings {
    var violations = new Violations();
    violations.parses(
        "url", () -> SqlSinkSettings.checkUrl(url, "mysql|mariadb", "mysql://example.com:3306"));
    violations.text("database", database);
    violations.text("password", password);
    new ConnectionKeys(url, username, password, passwordFile, ca, null, null, insecure, timeout)
        .checkWithoutUrl(violations);
    violations.throwIfAny();
  }

  @Override
  public String address() {
    return "mysql://" + hostAndPort(PORT) + "/" + database;
  }

  @Override
  public SqlSink open() {
    return new SqlSink("MySQL", address(), timeout, new MysqlDialect(this));
  }

  @Override
  public String toString() {
    return "MysqlSinkSettings[%s]".formatted(address());
  }
}
