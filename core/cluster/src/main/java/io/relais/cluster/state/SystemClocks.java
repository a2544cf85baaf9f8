package io.relais.cluster.state;

import java.util.HashMap;
import java.util.Map;

/// Chooses the system time that is stored with the state. A node that starts from this state
/// advances the log time by all that its own clock is ahead of it, and all nodes follow. So the
/// time of a single clock that is a day behind would make everything expire a day early. The clock
/// that is furthest ahead is safe: at worst, an outage of the whole cluster does not count as time.
///
/// Owner: the applier. Limits: one number for each node that has sent an entry.
final class SystemClocks {
  private final Map<String, Long> aheadOfLogTime = new HashMap<>();
  private final long aheadAtStart;

  /// Takes the times of this node at its start, when its clock was compared with the others. They
  /// count until two nodes have sent entries, because the first one may have the wrong clock.
  SystemClocks(long logTimeMillis, long wallMillis) {
    aheadAtStart = wallMillis - logTimeMillis;
  }

  /// @return what the clock that is furthest ahead showed when the entry was made
  long onEntry(String node, long logTimeMillis, long wallMillis) {
    aheadOfLogTime.put(node, wallMillis - logTimeMillis);
    long maxAhead = aheadOfLogTime.size() < 2 ? aheadAtStart : Long.MIN_VALUE;
    for (long ahead : aheadOfLogTime.values()) {
      maxAhead = Math.max(maxAhead, ahead);
    }
    return logTimeMillis + maxAhead;
  }
}
