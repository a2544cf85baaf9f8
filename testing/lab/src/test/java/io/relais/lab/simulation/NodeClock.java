package io.relais.lab.simulation;

import io.relais.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/// The clock of one run of a node. Its [#nanos] value deliberately overflows within the first
/// minute, to expose code that compares such values incorrectly.
///
/// Owner: the simulation's thread.
final class NodeClock implements Clock {
  private static final long START_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  private final Scheduler scheduler;
  private final long startNanos;
  private long aheadMillis;

  NodeClock(Scheduler scheduler) {
    this.scheduler = scheduler;
    startNanos = Long.MAX_VALUE - scheduler.random.nextLong(TimeUnit.MINUTES.toNanos(1));
    aheadMillis = scheduler.random.nextInt(-200, 200);
  }

  /// Shifts the system clock, but not the monotonic clock.
  void jump(Duration ahead) {
    aheadMillis += ahead.toMillis();
  }

  @Override
  public long nanos() {
    return startNanos + scheduler.millis() * 1_000_000;
  }

  @Override
  public long millis() {
    return START_MILLIS + scheduler.millis() + aheadMillis;
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }
}
