package io.relais.cluster.state;

import java.util.HashMap;
import java.util.Map;

/// Chooses the system time that is stored with the state. A node that starts from this state
/// advances the log time by the amount that its own clock is ahead of the stored time, and all
/// nodes follow. So storing the time of one clock that is a day behind would make everything expire
/// a day early. Using the clock that is furthest ahead is safe: at worst, the log time does not
/// advance during an outage of the whole cluster.
///
/// Owner: the applier. Limits: one number for each node that has sent an entry.
final class SystemClocks {
  private final Map<String, Long> aheadOfLogTime = new HashMap<>();
  private final long aheadAtStart;

  /// Takes this node's times at startup, when its clock was compared with the other nodes' clocks.
  /// These times are used until two nodes have sent entries, because the first sender's clock may
  /// be wrong.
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
