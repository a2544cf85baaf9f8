package io.relais.runtime;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Allows something once in a period: periodic work of a [Worker], or a line in the log that would
/// otherwise repeat. The first time is allowed at once.
///
/// Owner: any thread. It takes no lock.
public final class Interval {
  private final Clock clock;
  private final long periodNanos;
  private final AtomicLong dueNanos;

  public Interval(Clock clock, Duration period) {
    this.clock = clock;
    periodNanos = period.toNanos();
    dueNanos = new AtomicLong(clock.nanos());
  }

  /// Whether the period is over. If so, the next one begins.
  public boolean tryStart() {
    long now = clock.nanos();
    long due = dueNanos.get();
    return now - due >= 0 && dueNanos.compareAndSet(due, now + periodNanos);
  }

  /// Lets the current period end after this time.
  public void endAfter(Duration time) {
    dueNanos.set(clock.nanos() + time.toNanos());
  }
}
