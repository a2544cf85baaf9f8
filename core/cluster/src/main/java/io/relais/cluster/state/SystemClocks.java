package io.relais.cluster.state;

import java.util.HashMap;
import java.util.Map;

/// Chooses which node's system time is saved with each write to the store. A node that restarts
/// treats the difference between its own system clock and the saved time as downtime. It advances
/// the store's clock, which decides when things expire, by that amount, and all nodes follow. So
/// saving the time of a clock that is a day behind would make everything expire a day early. Saving
/// the time of the clock that is furthest ahead is safe: at worst, the store's clock does not
/// advance during an outage of the whole cluster.
///
/// Owner: the applier. Limits: one number for each node that has sent a log entry.
final class SystemClocks {
  private final Map<String, Long> aheadOfLogTime = new HashMap<>();
  private final long aheadAtStart;

  /// Takes the times of the store's clock and the system clock at startup, when this node's system
  /// clock was compared with those of the other nodes. This system time counts as one of the clocks
  /// to choose from until two nodes have sent log entries, because the first sender's clock may be
  /// wrong.
  SystemClocks(long logTimeMillis, long wallMillis) {
    aheadAtStart = wallMillis - logTimeMillis;
  }

  /// @return the time on the system clock that is furthest ahead among the nodes, at the moment
  ///   when the log entry was created
  long onEntry(String node, long logTimeMillis, long wallMillis) {
    aheadOfLogTime.put(node, wallMillis - logTimeMillis);
    long maxAhead = aheadOfLogTime.size() < 2 ? aheadAtStart : Long.MIN_VALUE;
    for (long ahead : aheadOfLogTime.values()) {
      maxAhead = Math.max(maxAhead, ahead);
    }
    return logTimeMillis + maxAhead;
  }
}
