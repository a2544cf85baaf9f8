package io.relais.cluster.state;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Metrics about the cluster's log replication, as seen from this node.
///
/// Owner: the applier. Any thread may read the metrics.
public final class Replication {
  private final TimeCounts times = new TimeCounts();
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong leaderChanges = new AtomicLong();
  private @Nullable String leader;

  public Replication() {}

  public void onApplied(long tookNanos) {
    times.add(tookNanos);
    nanos.addAndGet(tookNanos);
    entries.incrementAndGet();
  }

  public void onLeader(String newLeader) {
    if (leader != null && !leader.equals(newLeader)) {
      leaderChanges.incrementAndGet();
    }
    leader = newLeader;
  }

  /// Returns the distribution of the times from sending a log entry to applying it.
  public TimeCounts times() {
    return times;
  }

  /// The number of log entries that this node has sent and applied.
  public long entries() {
    return entries.get();
  }

  /// Returns the total time that this node's log entries took from sending to applying, in
  /// nanoseconds. See [#entries] for their number.
  public long nanos() {
    return nanos.get();
  }

  /// How often the leader has changed since this node started.
  public long leaderChanges() {
    return leaderChanges.get();
  }
}
