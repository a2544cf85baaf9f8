package io.relais.node.config;

import io.relais.broker.view.SlowLimits;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;

/// Settings for detecting slow subscribers.
public record SlowSubscribersConfiguration(
    @Key(
            value =
                "A subscriber is slow if it takes longer than this to acknowledge a message, or to"
                    + " receive a QoS 0 message. `0` turns this off. Up to 1h.",
            defaultValue = "500ms")
        Duration threshold,
    @Key(
            value = "Maximum number of subscribers to list, slowest first. 1 to 1000.",
            defaultValue = "100")
        int count,
    @Key(value = "How long a measurement is kept, 10s to 1h.", defaultValue = "5m")
        Duration window) {

  public SlowSubscribersConfiguration {
    Violations violations = new Violations();
    violations.range("threshold", threshold, Duration.ZERO, Duration.ofHours(1));
    violations.range("count", count, 1, SlowLimits.COUNT_MAX);
    violations.range("window", window, Duration.ofSeconds(10), Duration.ofHours(1));
    violations.throwIfAny();
  }
}
