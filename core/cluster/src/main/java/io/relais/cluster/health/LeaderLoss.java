package io.relais.cluster.health;

import java.time.Duration;

/// Decides when to warn that the cluster has lost its leader. A planned transfer also leaves the
/// cluster without a leader for a moment, and only the former leader knows that it was planned. So
/// the warning is delayed by [#GRACE].
///
/// Owner: the applier.
public final class LeaderLoss {
  /// How long the cluster may be without a leader before a warning is due. A planned leadership
  /// transfer that takes longer has failed.
  static final Duration GRACE = Duration.ofSeconds(3);

  private boolean hadLeader;
  private boolean isWarningPending;
  private long lostNanos;

  /// Returns true once for each period without a leader that lasts longer than [#GRACE].
  public boolean needsWarning(boolean hasLeader, long nowNanos) {
    if (hasLeader != hadLeader) {
      hadLeader = hasLeader;
      isWarningPending = !hasLeader;
      lostNanos = nowNanos;
    }
    if (!isWarningPending || nowNanos - lostNanos < GRACE.toNanos()) {
      return false;
    }
    isWarningPending = false;
    return true;
  }
}
