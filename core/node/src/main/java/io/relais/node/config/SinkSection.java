package io.relais.node.config;

import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import java.time.Duration;

/// An entry of `telemetry.sinks`.
public record SinkSection(
    @Key(
            "Sink type. See [sinks.md](sinks.md). For TimescaleDB, use `postgresql`, and for MariaDB, `mysql`.")
        String type,
    @Embedded Sink.Settings settings,
    @Key(value = "Points per batch, 1 to 100000.", defaultValue = "5000") int batchPoints,
    @Key(
            value =
                "How long Relais waits for more points before it sends a batch, up to 1 minute.",
            defaultValue = "1s")
        Duration batchTime) {
  public SinkSection {
    var violations = new Violations();
    violations.range("batch-points", batchPoints, 1, 100_000);
    violations.range("batch-time", batchTime, Duration.ZERO, Duration.ofMinutes(1));
    violations.throwIfAny();
  }
}
