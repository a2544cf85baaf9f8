package io.relais.server.config;

import io.relais.telemetry.history.HistoryLimits;
import java.time.Duration;

/// The section `telemetry.history`.
public record HistoryConfiguration(
    @Key(
            value =
                "When points are deleted, unless their rule has its own retention. `never` keeps them.",
            standard = "30d")
        Duration retention,
    @Key(value = "The most series in all measurements together.", standard = "100000") int series,
    @Key(
            value = "Memory for the database, outside of the heap. At least 64MiB.",
            standard = "256MiB")
        long memoryBytes,
    @Key(value = "How long a query can take. 1s to 1h.", standard = "10s") Duration queryTimeout) {

  public HistoryConfiguration {
    Violations violations = new Violations();
    violations.range("retention", retention, Duration.ofSeconds(1), LimitsConfiguration.NEVER);
    violations.range("series", series, 1, 10_000_000);
    violations.size("memory-bytes", memoryBytes, 64 << 20, 1L << 40);
    violations.range("query-timeout", queryTimeout, Duration.ofSeconds(1), Duration.ofHours(1));
    violations.throwIfAny();
  }

  public HistoryLimits limits() {
    return new HistoryLimits(retention, series, memoryBytes, queryTimeout);
  }
}
