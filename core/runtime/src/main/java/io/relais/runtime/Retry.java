package io.relais.runtime;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Tracks when to retry after failures, and why the last attempt failed.
///
/// Owner: one thread. Any thread may call [#problem].
public final class Retry {
  private final Clock clock;
  private final Backoff backoff;
  private final RandomGenerator random;
  private int failures;
  private long dueNanos;
  private volatile @Nullable String problem;

  public Retry(Clock clock, Backoff backoff) {
    this(clock, backoff, Backoff.jitter(clock));
  }

  public Retry(Clock clock, Backoff backoff, RandomGenerator random) {
    this.clock = clock;
    this.backoff = backoff;
    this.random = random;
  }

  public boolean isDue() {
    return failures == 0 || clock.nanos() - dueNanos >= 0;
  }

  /// Why the last attempt failed, or null if it succeeded.
  public @Nullable String problem() {
    return problem;
  }

  public void onFailure(String reason) {
    problem = reason;
    failures++;
    dueNanos = clock.nanos() + backoff.pause(failures, random).toNanos();
  }

  public void onSuccess() {
    problem = null;
    failures = 0;
  }
}
