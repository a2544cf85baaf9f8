package io.relais.cluster.state;

import java.util.HashMap;
import java.util.Map;

/// Chooses which node's system time is stored with the state. A node that restarts from this state
/// treats the difference between its own clock and the stored time as downtime. It advances the log
/// time by that amount, and all nodes follow. So storing the time of a clock that is a day behind
/// would make everything expire a day early. Storing the time of the clock that is furthest ahead
/// is safe: at worst, the log time does not advance during an outage of the whole cluster.
///
/// Owner: the applier. Limits: one number for each node that has sent an entry.
final class SystemClocks {
  private final Map<String, Long> aheadOfLogTime = new HashMap<>();
  private final long aheadAtStart;

  /// Takes this node's log time and system time at startup, when its clock was compared with the
  /// other nodes' clocks. This reading counts as one of the clocks until two nodes have sent
  /// entries, because the first sender's clock may be wrong.
  SystemClocks(long logTimeMillis, long wallMillis) {
    aheadAtStart = wallMillis - logTimeMillis;
  }

  /// @return the time on the clock that is furthest ahead, at the moment when the entry was created
  long onEntry(String node, long logTimeMillis, long wallMillis) {
    aheadOfLogTime.put(node, wallMillis - logTimeMillis);
    long maxAhead = aheadOfLogTime.size() < 2 ? aheadAtStart : Long.MIN_VALUE;
    for (long ahead : aheadOfLogTime.values()) {
      maxAhead = Math.max(maxAhead, ahead);
    }
    return logTimeMillis + maxAhead;
  }
}
