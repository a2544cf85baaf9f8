package io.relais.cluster.health;

import java.time.Duration;

/// Detects whether this node applies the log too slowly. It takes the cluster's newest index as a
/// target, and measures how long this node needs to reach it.
///
/// Owner: guarded by this object's lock. [#isBehind] must be called about once per second.
public final class Lag {
  static final Duration MAX = Duration.ofSeconds(5);

  private long target = -1;
  private long sinceNanos;
  private boolean missed; // whether the node has taken longer than MAX to reach the target index
  private boolean wasLate;

  /// @param applied the index of the last entry that this node has applied
  /// @param newest the highest index that is known to be committed
  public synchronized boolean isBehind(long applied, long newest, long nowNanos) {
    boolean isLate = target >= 0 && nowNanos - sinceNanos > MAX.toNanos();
    if (applied >= target) {
      // A node that reached its target index late still counts as behind, until it reaches a later
      // target in time or has applied the newest entry.
      wasLate = missed && applied < newest;
      missed = false;
      target = newest;
      sinceNanos = nowNanos;
      return wasLate;
    }
    missed = isLate;
    return wasLate || isLate;
  }
}
