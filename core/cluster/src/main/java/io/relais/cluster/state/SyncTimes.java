package io.relais.cluster.state;

import io.relais.runtime.Clock;

/// Measures how long it takes to write a batch of commands and sync it to disk.
///
/// Owner: the applier. Any thread may read it.
public final class SyncTimes {
  private final Clock clock;
  private volatile long count;
  private volatile long nanos;
  private volatile long sinceNanos; // start of the current sync
  private volatile boolean inProgress;
  private final TimeCounts counts = new TimeCounts();

  public SyncTimes(Clock clock) {
    this.clock = clock;
  }

  public void begin() {
    sinceNanos = clock.nanos();
    inProgress = true;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the applier writes
  public void end() {
    long took = clock.nanos() - sinceNanos;
    nanos += took;
    counts.add(took);
    count++;
    inProgress = false;
  }

  /// The number of syncs.
  public long count() {
    return count;
  }

  /// The total duration of all syncs.
  public long nanos() {
    return nanos;
  }

  /// A histogram of the sync durations.
  public TimeCounts counts() {
    return counts;
  }

  /// Returns how long the current sync has taken so far, or 0 if no sync is in progress.
  public long underWayNanos() {
    return inProgress ? Math.max(0, clock.nanos() - sinceNanos) : 0;
  }
}
