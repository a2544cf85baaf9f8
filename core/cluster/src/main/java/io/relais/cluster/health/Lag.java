package io.relais.cluster.health;

import java.time.Duration;

/// Tells whether this node applies the log in time. It notes how far the cluster is, and waits for
/// this node to get there.
///
/// Owner: its monitor. It must be asked about every second.
public final class Lag {
  static final Duration MAX = Duration.ofSeconds(5);

  private long target = -1;
  private long sinceNanos;
  private boolean missed; // the target, as seen after its time
  private boolean wasLate;

  /// @param applied the index of the last entry that this node has applied
  /// @param newest the highest index that is known to be committed
  public synchronized boolean isBehind(long applied, long newest, long nowNanos) {
    boolean isLate = target >= 0 && nowNanos - sinceNanos > MAX.toNanos();
    if (applied >= target) {
      // A node that was late stays behind until it has reached a target in time.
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
