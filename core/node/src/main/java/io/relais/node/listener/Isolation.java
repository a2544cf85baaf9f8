package io.relais.node.listener;

import java.time.Duration;

/// Decides when a node that is cut off from its cluster disconnects its clients. The node still
/// answers their pings, so they would otherwise stay, and miss the messages of the other nodes.
///
/// Owner: one thread at a time.
final class Isolation {
  /// Longer than an election, which must not move any client.
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private boolean isCutOff;
  private long cutOffSinceNanos;
  private long nowNanos;

  void observe(boolean isCutOffNow, long nanos) {
    if (!isCutOff) {
      cutOffSinceNanos = nanos;
    }
    isCutOff = isCutOffNow;
    nowNanos = nanos;
  }

  /// Clients stay if no other node may work, because QoS 0 still flows between them here.
  ///
  /// @param onlyWhenReady whether the listener is behind a load balancer, which knows the nodes
  ///   that work
  /// @param reachesWorkingNode whether a reachable node reports a leader
  boolean disconnects(boolean onlyWhenReady, boolean reachesWorkingNode) {
    return isCutOff
        && nowNanos - cutOffSinceNanos >= TIMEOUT.toNanos()
        && (onlyWhenReady || reachesWorkingNode);
  }
}
