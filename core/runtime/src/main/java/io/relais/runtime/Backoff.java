package io.relais.runtime;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Exponential backoff with jitter. The upper limit of the pause doubles with each failure. The
/// actual pause is a random time between 50% and 100% of that limit, so that nodes do not retry at
/// the same moment.
public record Backoff(Duration first, Duration longest) {
  public static final Backoff DEFAULT = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(30));

  /// Returns a source of jitter. Its seed is the time, so a test that controls the clock always
  /// gets the same pauses.
  public static RandomGenerator jitter(Clock clock) {
    return new SplittableRandom(clock.nanos());
  }

  /// Returns the longest possible pause after this many consecutive failures.
  public Duration limit(int failures) {
    double nanos = Math.scalb((double) first.toNanos(), Math.max(0, failures - 1));
    return nanos < (double) longest.toNanos() ? Duration.ofNanos((long) nanos) : longest;
  }

  public Duration pause(int failures, RandomGenerator random) {
    long nanos = limit(failures).toNanos();
    return Duration.ofNanos(random.nextLong(nanos / 2, nanos + 1));
  }
}
