package io.relais.cluster;

import io.relais.runtime.Clock;

/// Measures how long it takes to write and sync a batch.
///
/// Owner: the applier. Any thread may read it.
public final class SyncTimes {
  private final Clock clock;
  private volatile long count;
  private volatile long nanos;
  private volatile long sinceNanos; // of the one under way
  private volatile boolean underWay;
  private final TimeCounts counts = new TimeCounts();

  public SyncTimes(Clock clock) {
    this.clock = clock;
  }

  public void begin() {
    sinceNanos = clock.nanos();
    underWay = true;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the applier writes
  public void end() {
    long took = clock.nanos() - sinceNanos;
    nanos += took;
    counts.add(took);
    count++;
    underWay = false;
  }

  /// The number of syncs.
  public long count() {
    return count;
  }

  /// Their total time.
  public long nanos() {
    return nanos;
  }

  /// How many syncs took how long.
  public TimeCounts counts() {
    return counts;
  }

  /// How long the current sync has taken so far; 0: there is none.
  public long underWayNanos() {
    return underWay ? Math.max(0, clock.nanos() - sinceNanos) : 0;
  }
}
