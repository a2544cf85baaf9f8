package io.relais.node.config;

import io.relais.spi.Key;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import java.time.Duration;

/// An entry of the `streams` section, which records matching messages so that clients can replay
/// them.
public record StreamConfiguration(
    @Key("Topic filter. The stream records matching messages.") String filter,
    @Key(value = "How long a message can be replayed. At least 1s.", defaultValue = "24h")
        Duration retention) {
  public StreamConfiguration {
    Violations violations = new Violations();
    QueueConfiguration.checkFilter(violations, filter);
    violations.range("retention", retention, Duration.ofSeconds(1), Units.NEVER);
    violations.throwIfAny();
  }
}
