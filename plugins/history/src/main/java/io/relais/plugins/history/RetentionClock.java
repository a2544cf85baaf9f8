package io.relais.plugins.history;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time by which points expire. If the system clock jumps ahead, this follows only a day later.
/// So a clock that is wrong for a while does not delete the history.
///
/// Owner: the writer of the history.
final class RetentionClock {
  private static final long JUMP_MILLIS = TimeUnit.MINUTES.toMillis(10);
  private static final long DOUBT_MILLIS = TimeUnit.DAYS.toMillis(1);

  private final LongSupplier wallMillis;
  private final LongSupplier steadyMillis;
  private long trustedWall;
  private long trustedSteady;

  /// @param steadyMillis a clock that nobody sets
  RetentionClock(LongSupplier wallMillis, LongSupplier steadyMillis) {
    this.wallMillis = wallMillis;
    this.steadyMillis = steadyMillis;
    trustedWall = wallMillis.getAsLong();
    trustedSteady = steadyMillis.getAsLong();
  }

  long millis() {
    long wall = wallMillis.getAsLong();
    long passed = steadyMillis.getAsLong() - trustedSteady;
    if (wall > trustedWall + passed + JUMP_MILLIS && passed < DOUBT_MILLIS) {
      return trustedWall + passed;
    }
    trustedWall = wall;
    trustedSteady += passed;
    return wall;
  }
}
