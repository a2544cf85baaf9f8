package io.relais.runtime;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Allows an action at most once per period, such as the periodic work of a [Worker], or a log line
/// that would otherwise repeat. The first attempt is allowed immediately.
///
/// Owner: any thread. The class is lock-free.
public final class Interval {
  private final Clock clock;
  private final long periodNanos;
  private final AtomicLong dueNanos;

  public Interval(Clock clock, Duration period) {
    this.clock = clock;
    periodNanos = period.toNanos();
    dueNanos = new AtomicLong(clock.nanos());
  }

  /// Whether the current period is over. If so, this call starts the next period.
  public boolean tryStart() {
    long now = clock.nanos();
    long due = dueNanos.get();
    return now - due >= 0 && dueNanos.compareAndSet(due, now + periodNanos);
  }

  /// Makes the current period end after the given time, counted from now.
  public void endAfter(Duration time) {
    dueNanos.set(clock.nanos() + time.toNanos());
  }
}
