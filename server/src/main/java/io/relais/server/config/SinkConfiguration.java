package io.relais.server.config;

import io.relais.broker.access.Loopback;
import io.relais.telemetry.sink.Destination;
import io.relais.telemetry.sink.Endpoint;
import io.relais.telemetry.sink.HttpDestination;
import io.relais.telemetry.sink.InfluxDestination;
import io.relais.telemetry.sink.PostgresDestination;
import io.relais.telemetry.sink.Secret;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A database or service that rules can send their points to.
public record SinkConfiguration(
    @Key("Kind of destination, see [sinks.md](sinks.md). For TimescaleDB, use `postgresql`.")
        SinkType type,
    @Key(
            "Address of the server: `https`, or `http` on this machine. For PostgreSQL: `postgresql://HOST:PORT`.")
        String url,
    @Key(value = "Major version of InfluxDB: 1, 2 or 3.", standard = "1") int version,
    @Key("Database in InfluxDB 1, InfluxDB 3 or PostgreSQL.") @Nullable String database,
    @Key("Schema of the tables in PostgreSQL. Without it, Relais uses `public`.")
        @Nullable String schema,
    @Key("Organization in InfluxDB 2.") @Nullable String org,
    @Key("Bucket in InfluxDB 2.") @Nullable String bucket,
    @Key("User in InfluxDB 1 or PostgreSQL, or for HTTP basic authentication.")
        @Nullable String username,
    @Key(value = "Password of the user.", secret = true) @Nullable String password,
    @Key(
            value = "File that contains the password. Use it instead of `password`.",
            existing = true,
            setBy = Setter.FILE)
        @Nullable Path passwordFile,
    @Key(value = "Token for InfluxDB 2 or 3, or a bearer token for HTTP.", secret = true)
        @Nullable String token,
    @Key(
            value = "File that contains the token. Use it instead of `token`.",
            existing = true,
            setBy = Setter.FILE)
        @Nullable Path tokenFile,
    @Key("Headers of each request to InfluxDB or an HTTP service. They can contain secrets.")
        List<WebhookHeaderConfiguration> headers,
    @Key(value = "Points per batch, 1 to 100000.", standard = "5000") int batchPoints,
    @Key(
            value =
                "How long Relais waits for more points before it sends a batch, up to 1 minute.",
            standard = "1s")
        Duration batchTime,
    @Key(value = "How long Relais waits for an answer, 100 ms to 5 minutes.", standard = "30s")
        Duration timeout,
    @Key(
            value = "PEM file with the authorities to trust, instead of those of the JDK.",
            existing = true)
        @Nullable Path ca,
    @Key(
            value =
                "Allows `http`, or PostgreSQL without verified TLS, to another machine, although anybody on the way can read the data.",
            standard = "false")
        boolean insecure) {

  /// The keys that one kind of destination must have, and those that it may have.
  private record Kind(String name, List<String> required, List<String> optional) {
    static Kind of(SinkType type, int version) {
      return switch (type) {
        case POSTGRESQL ->
            new Kind(
                "PostgreSQL",
                List.of("database", "username"),
                List.of("schema", "password", "password-file"));
        case HTTP ->
            new Kind(
                "an HTTP sink",
                List.of(),
                List.of("username", "password", "password-file", "token", "token-file", "headers"));
        case INFLUXDB ->
            new Kind(
                "InfluxDB with version: " + version,
                version == 2 ? List.of("org", "bucket") : List.of("database"),
                version == 1
                    ? List.of("username", "password", "password-file", "headers")
                    : List.of("token", "token-file", "headers"));
      };
    }

    void check(Violations violations, String key, @Nullable Object value) {
      if (value == null) {
        violations.require(!required.contains(key), key, "is missing; %s needs it".formatted(name));
      } else if (required.contains(key) || optional.contains(key)) {
        String text = value instanceof String given ? given : key;
        violations.require(
            text.matches("\\P{Cntrl}+"), key, "is empty or contains control characters");
      } else {
        String known =
            Stream.concat(required.stream(), optional.stream()).collect(Collectors.joining(", "));
        violations.add(key, "does not apply to %s, which takes %s".formatted(name, known), "type");
      }
    }
  }

  public SinkConfiguration {
    headers = List.copyOf(headers);
    Violations violations = new Violations();
    String problem = problemWithUrl(type, url, insecure);
    violations.require(problem == null, "url", String.valueOf(problem), "insecure");
    if (type == SinkType.INFLUXDB) {
      violations.range("version", version, 1, 3);
    } else {
      violations.require(version == 1, "version", "applies only to InfluxDB; leave it out", "type");
    }
    Kind kind = Kind.of(type, version);
    kind.check(violations, "database", database);
    kind.check(violations, "schema", schema);
    kind.check(violations, "org", org);
    kind.check(violations, "bucket", bucket);
    kind.check(violations, "username", username);
    kind.check(violations, "password", password);
    kind.check(violations, "password-file", passwordFile);
    kind.check(violations, "token", token);
    kind.check(violations, "token-file", tokenFile);
    kind.check(violations, "headers", headers.isEmpty() ? null : headers);
    violations.require(
        password == null || passwordFile == null,
        "password",
        "is set together with password-file; set only one of them",
        "password-file");
    violations.require(
        token == null || tokenFile == null,
        "token",
        "is set together with token-file; set only one of them",
        "token-file");
    if (kind.optional().contains("username")) {
      violations.require(
          username != null || (password == null && passwordFile == null),
          "username",
          "is missing; a password needs it",
          "password");
    }
    if (type == SinkType.HTTP) {
      violations.require(
          username == null || (token == null && tokenFile == null),
          "username",
          "is set together with a token; set only one of them",
          "token");
    }
    violations.range("batch-points", batchPoints, 1, 100_000);
    violations.range("batch-time", batchTime, Duration.ZERO, Duration.ofMinutes(1));
    violations.range("timeout", timeout, Duration.ofMillis(100), Duration.ofMinutes(5));
    violations.throwIfAny();
  }

  private static @Nullable String problemWithUrl(SinkType type, String url, boolean insecure) {
    URI parsed;
    try {
      parsed = new URI(url);
    } catch (URISyntaxException e) {
      return "is not a URL: " + e.getReason();
    }
    if (parsed.getPort() == 0 || parsed.getPort() > 65_535) {
      return "has the port %d; it must be 1 to 65535".formatted(parsed.getPort());
    }
    if (type == SinkType.POSTGRESQL) {
      // Parameters would reach the driver, which can load classes and read files.
      return parsed.getHost() != null && url.matches("postgres(ql)?://[^/?#@%]+/?")
          ? null
          : "is not like postgresql://example.com:5432; database, username and password are separate keys";
    }
    if (type == SinkType.INFLUXDB
        && (parsed.getRawQuery() != null || parsed.getRawFragment() != null)) {
      return "has parameters; write only the server's address, like https://example.com:8086";
    }
    return WebAddress.problem(url, insecure);
  }

  /// Reads no file and opens no connection.
  public Destination destination() {
    URI uri = URI.create(url);
    return switch (type) {
      case INFLUXDB ->
          new InfluxDestination(
              endpoint(uri, version == 2 ? "Token" : "Bearer"),
              version,
              Objects.requireNonNull(version == 2 ? bucket : database),
              Objects.requireNonNullElse(org, ""));
      case HTTP -> new HttpDestination(endpoint(uri, "Bearer"));
      case POSTGRESQL ->
          new PostgresDestination(
              uri.getHost(),
              uri.getPort() < 0 ? 5432 : uri.getPort(),
              Objects.requireNonNull(database),
              Objects.requireNonNullElse(schema, "public"),
              Objects.requireNonNull(username),
              new Secret(password, passwordFile),
              ca != null || !(insecure || Loopback.isHost(uri.getHost())),
              ca,
              timeout);
    };
  }

  private Endpoint endpoint(URI uri, String tokenScheme) {
    List<Endpoint.Header> all = new ArrayList<>();
    if (username != null) {
      all.add(new Endpoint.Basic(username, new Secret(password, passwordFile)));
    } else if (token != null || tokenFile != null) {
      all.add(new Endpoint.Plain("Authorization", tokenScheme + " ", new Secret(token, tokenFile)));
    }
    for (WebhookHeaderConfiguration header : headers) {
      all.add(
          new Endpoint.Plain(header.name(), "", new Secret(header.value(), header.valueFile())));
    }
    return new Endpoint(uri, all, ca, timeout);
  }

  @Override
  public String toString() {
    return "SinkConfiguration[%s]".formatted(destination().address());
  }
}
