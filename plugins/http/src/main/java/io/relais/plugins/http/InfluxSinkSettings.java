package io.relais.plugins.http;

import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.Endpoint;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a sink that writes to an InfluxDB database.
public record InfluxSinkSettings(
    @Key(
            value = "URL of the server. Use `https`, or `http` for a server on this machine.",
            example = "http://127.0.0.1:8086")
        String url,
    @Key(value = "Major version of InfluxDB: 1, 2 or 3.", defaultValue = "1", example = "1")
        int version,
    @Key(value = "Database name, for InfluxDB 1 and 3.", example = "plant")
        @Nullable String database,
    @Key(value = "Organization, for InfluxDB 2.", example = "acme") @Nullable String org,
    @Key(value = "Bucket, for InfluxDB 2.", example = "plant") @Nullable String bucket,
    @Key("Retention policy, for InfluxDB 1. If omitted, the database's default policy is used.")
        @NewKey(3)
        @Nullable String retentionPolicy,
    @Key(
            value = "Measurement name. `{rule}` is replaced with the rule name.",
            defaultValue = "{rule}")
        @NewKey(3)
        String measurement,
    @Key(
            value =
                "Replacement for characters other than letters, digits and `_` in tag and field names,"
                    + " as QuestDB requires. By default, names are unchanged.",
            example = "_")
        @NewKey(4)
        @Nullable String separator,
    @Embedded HttpKeys http)
    implements Sink.Settings {
  public InfluxSinkSettings {
    var violations = new Violations();
    violations.require(
        !url.contains("?") && !url.contains("#"),
        "url",
        "has parameters; write only the server's address, like https://example.com:8086");
    http.check(violations);
    violations.range("version", version, 1, 3);
    check(violations, version, "database", database, version != 2);
    check(violations, version, "org", org, version == 2);
    check(violations, version, "bucket", bucket, version == 2);
    violations.require(
        version == 1 || http.username() == null, "username", notFor(version), "version");
    violations.require(version != 1 || !http.hasToken(), "token", notFor(version), "version");
    violations.text("retention-policy", retentionPolicy);
    violations.require(
        version == 1 || retentionPolicy == null, "retention-policy", notFor(version), "version");
    violations.require(
        measurement.matches("[^#=\\p{Cntrl}][^=\\p{Cntrl}]{0,199}"),
        "measurement",
        "must have 1 to 200 characters, and must not contain = or start with #");
    violations.require(
        separator == null || separator.matches("[\\w:-]{1,4}"),
        "separator",
        "must look like _ or __");
    violations.throwIfAny();
  }

  private static void check(
      Violations violations, int version, String key, @Nullable String value, boolean isNeeded) {
    violations.text(key, value);
    violations.require(
        isNeeded == (value != null),
        key,
        isNeeded
            ? "is missing; it is required for InfluxDB version %d".formatted(version)
            : notFor(version),
        "version");
  }

  private static String notFor(int version) {
    return "does not apply to InfluxDB version " + version;
  }

  public Endpoint endpoint() {
    return http.endpoint(version == 2 ? "Token" : "Bearer");
  }

  /// Returns the database name, or for version 2, the bucket name.
  String target() {
    return Objects.requireNonNull(version == 2 ? bucket : database);
  }

  @Override
  public String address() {
    return endpoint().address() + "/" + target();
  }

  @Override
  public Sink open() {
    return new InfluxSink(this);
  }

  @Override
  public String test() throws IOException, InterruptedException {
    try (var sink = new InfluxSink(this)) {
      sink.check();
      return "InfluxDB at %s accepts writes to '%s'.".formatted(endpoint().address(), target());
    }
  }

  @Override
  public String toString() {
    return "InfluxSinkSettings[%s]".formatted(address());
  }
}
