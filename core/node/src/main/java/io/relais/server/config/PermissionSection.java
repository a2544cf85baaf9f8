package io.relais.server.config;

import io.relais.connectors.permissions.PermissionSource;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;

/// An entry of `authorization.sources`.
public record PermissionSection(
    @Key("Kind of source.") String type,
    @Embedded PermissionSource.Settings settings,
    @Key(value = "How long an answer is used again. `0s`: each message asks.", defaultValue = "1m")
        Duration cacheTime,
    @Key(value = "Memory for answers. Beyond it, the oldest go.", defaultValue = "32MiB")
        long cacheBytes,
    @Key("Questions that a node asks at once, 1 to 1000.") @Derived("64 for http, else 16")
        int poolSize) {
  public PermissionSection {
    var violations = new Violations();
    violations.range("cache-time", cacheTime, Duration.ZERO, Duration.ofDays(1));
    violations.size("cache-bytes", cacheBytes, 0, 1L << 34);
    violations.range("pool-size", poolSize, 1, 1_000);
    violations.throwIfAny();
  }
}
