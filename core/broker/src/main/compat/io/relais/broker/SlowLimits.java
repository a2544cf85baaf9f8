package io.relais.broker;

import java.time.Duration;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.SlowLimits]
@Deprecated
public record SlowLimits(Duration threshold, int count, Duration window) {
  public static final int COUNT_MAX = io.relais.broker.view.SlowLimits.COUNT_MAX;
}
