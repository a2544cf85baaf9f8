package io.relais.node.config;

import io.relais.connectors.permissions.PermissionSource;
import io.relais.runtime.settings.Derived;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;

/// An entry of `authorization.sources`: a web service or database that Relais queries for topic
/// permissions.
public record PermissionSection(
    @Key("Source type.") String type,
    @Embedded PermissionSource.Settings settings,
    @Key(
            value =
                "How long a response is cached. With `0s`, Relais queries the source for every message.",
            defaultValue = "1m")
        Duration cacheTime,
    @Key(
            value =
                "Maximum memory for cached responses. Above this limit, the oldest responses are evicted.",
            defaultValue = "32MiB")
        long cacheBytes,
    @Key("Maximum number of concurrent requests per node, 1 to 1000.")
        @Derived("64 for http, otherwise 16")
        int poolSize) {
  public PermissionSection {
    var violations = new Violations();
    violations.range("cache-time", cacheTime, Duration.ZERO, Duration.ofDays(1));
    violations.size("cache-bytes", cacheBytes, 0, 1L << 34);
    violations.range("pool-size", poolSize, 1, 1_000);
    violations.throwIfAny();
  }
}
