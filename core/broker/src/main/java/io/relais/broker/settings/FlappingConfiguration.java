package io.relais.broker.settings;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.time.Duration;

/// How often a client ID may connect before it is temporarily banned.
public record FlappingConfiguration(
    @Key(
            value =
                "How many times a client ID may connect within the window before Relais bans it. `0`"
                    + " turns this off. Up to 100.",
            defaultValue = "0",
            setBy = SetBy.SCOPE)
        int attempts,
    @Key(value = "Length of the window, 1s to 1h.", defaultValue = "1m", setBy = SetBy.SCOPE)
        Duration window,
    @Key(value = "Length of the ban, 1s to 30d.", defaultValue = "5m", setBy = SetBy.SCOPE)
        Duration ban) {
  static final int ATTEMPTS_MAX = 100;

  public FlappingConfiguration {
    Violations violations = new Violations();
    violations.range("attempts", attempts, 0, ATTEMPTS_MAX);
    violations.range("window", window, Duration.ofSeconds(1), Duration.ofHours(1));
    violations.range("ban", ban, Duration.ofSeconds(1), Duration.ofDays(30));
    violations.throwIfAny();
  }
}
