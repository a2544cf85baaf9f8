package io.relais.runtime;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Pauses between attempts that double with each failure. Each is between half and all of its
/// limit, so that nodes do not try together.
public record Backoff(Duration first, Duration longest) {
  public static final Backoff DEFAULT = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(30));

  /// The longest pause after this many failures in a row.
  public Duration limit(int failures) {
    double nanos = Math.scalb((double) first.toNanos(), Math.max(0, failures - 1));
    return nanos < (double) longest.toNanos() ? Duration.ofNanos((long) nanos) : longest;
  }

  public Duration pause(int failures, RandomGenerator random) {
    long nanos = limit(failures).toNanos();
    return Duration.ofNanos(random.nextLong(nanos / 2, nanos + 1));
  }
}
