package io.relais.broker;

import java.time.Duration;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.rate.FlappingLimits]
@Deprecated
public record FlappingLimits(int attempts, Duration window, Duration ban) {
  public static final FlappingLimits OFF =
      new FlappingLimits(0, Duration.ofMinutes(1), Duration.ofMinutes(5));
}
