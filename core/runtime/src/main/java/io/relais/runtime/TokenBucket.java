package io.relais.runtime;

import java.time.Duration;

/// A token bucket, which allows a steady rate of events, and a burst after an idle period. The
/// bucket starts full.
///
/// Owner: one thread.
public final class TokenBucket {
  private final Clock clock;
  private final long nanosPerToken;
  private final long nanosMax;
  private long savedNanos;
  private long lastNanos;

  /// @param refillInterval the time it takes to refill one token
  public TokenBucket(Clock clock, int burst, Duration refillInterval) {
    this.clock = clock;
    nanosPerToken = Math.max(1, refillInterval.toNanos());
    nanosMax = nanosPerToken * burst;
    savedNanos = nanosMax;
    lastNanos = clock.nanos();
  }

  /// Creates a bucket that allows `events` per second, with a burst of the same size.
  public static TokenBucket perSecond(Clock clock, int events) {
    return new TokenBucket(clock, events, Duration.ofSeconds(1).dividedBy(events));
  }

  public boolean hasToken() {
    long now = clock.nanos();
    savedNanos = Math.min(nanosMax, savedNanos + Math.max(0, now - lastNanos));
    lastNanos = now;
    return savedNanos >= nanosPerToken;
  }

  /// @return false if there is no token
  public boolean take() {
    if (!hasToken()) {
      return false;
    }
    savedNanos -= nanosPerToken;
    return true;
  }
}
