package io.relais.plugins.sql;

import io.relais.broker.access.Loopback;
import io.relais.server.config.NewKey;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Secret;
import java.io.IOException;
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
    implements Sink.Settings {
  private static final int PORT = 3306;

  public MysqlSinkSettings {
    var violations = new Violations();
    violations.parses(
        "url", () -> SinkUrls.check(url, "mysql|mariadb", "mysql://example.com:3306"));
    violations.text("database", database);
    violations.text("password", password);
    new ConnectionKeys(url, username, password, passwordFile, ca, null, null, insecure, timeout)
        .checkWithoutUrl(violations);
    violations.throwIfAny();
  }

  String host() {
    return SinkUrls.host(url);
  }

  int port() {
    return SinkUrls.port(url, PORT);
  }

  Secret secret() {
    return new Secret(password, passwordFile);
  }

  /// Whether the server must use TLS and have a certificate for the host.
  boolean verified() {
    return ca != null || !(insecure || Loopback.isHost(host()));
  }

  @Override
  public String address() {
    return "mysql://" + host() + ":" + port() + "/" + database;
  }

  @Override
  public Sink open() {
    return newSink();
  }

  @Override
  public String test() throws IOException, InterruptedException {
    try (var sink = newSink()) {
      return sink.check();
    }
  }

  private SqlSink newSink() {
    return new SqlSink("MySQL", address(), timeout(), new MysqlDialect(this));
  }

  @Override
  public String toString() {
    return "MysqlSinkSettings[%s]".formatted(address());
  }
}
