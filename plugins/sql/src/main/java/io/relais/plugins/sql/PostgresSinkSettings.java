package io.relais.plugins.sql;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a sink that writes to a PostgreSQL schema, with or without TimescaleDB.
public record PostgresSinkSettings(
    @Key(
            value = "Address of the server: `postgresql://HOST:PORT`.",
            example = "postgresql://127.0.0.1:5432")
        String url,
    @Key("Database.") String database,
    @Key(value = "Schema that contains the tables.", defaultValue = "public") String schema,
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
  static final int PORT = 5432;

  public PostgresSinkSettings {
    var violations = new Violations();
    violations.parses(
        "url",
        () -> SqlSinkSettings.checkUrl(url, "postgres(ql)?", "postgresql://example.com:5432"));
    violations.text("database", database);
    violations.text("schema", schema);
    violations.text("password", password);
    new ConnectionKeys(url, username, password, passwordFile, ca, null, null, insecure, timeout)
        .checkWithoutUrl(violations);
    violations.throwIfAny();
  }

  @Override
  public String address() {
    return "postgresql://" + hostAndPort(PORT) + "/" + database;
  }

  @Override
  public SqlSink open() {
    return new SqlSink("PostgreSQL", address(), timeout, new PostgresDialect(this));
  }

  @Override
  public String toString() {
    return "PostgresSinkSettings[%s]".formatted(address());
  }
}
