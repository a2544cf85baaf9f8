package io.relais.runtime;

import java.time.Duration;
import java.time.Instant;

/// A clock that stands still until a test or a simulation moves it.
///
/// Owner: any thread. All methods are synchronized.
public final class ManualClock implements Clock {
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  /// The monotonic time. It overflows after one second, which exposes code that compares two
  /// readings with `<`.
  private long nanos = Long.MAX_VALUE - 1_000_000_000;

  public synchronized void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("Time cannot pass backwards: " + time);
    }
    now = now.plus(time);
    nanos += time.toNanos();
  }

  /// Changes only the wall-clock time, as an administrator or NTP does.
  public synchronized void set(Instant time) {
    now = time;
  }

  @Override
  public synchronized Instant instant() {
    return now;
  }

  @Override
  public synchronized long nanos() {
    return nanos;
  }
}
