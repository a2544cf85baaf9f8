package io.relais.broker.view;

import java.time.Duration;

/// Defines which subscribers are reported to operators as slow.
///
/// @param threshold the lowest latency that counts as slow, or zero to disable detection
/// @param count how many of the slowest subscribers are shown
/// @param window how long a measurement remains valid
public record SlowLimits(Duration threshold, int count, Duration window) {
  public static final int COUNT_MAX = 1_000;

  public SlowLimits {
    if (threshold.isNegative()
        || count < 1
        || count > COUNT_MAX
        || window.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "threshold %s, count %d, window %s: expected 0 or more, 1 to %d, 1 s or more"
              .formatted(threshold, count, window, COUNT_MAX));
    }
  }
}
