package io.relais.cluster.state;

import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.table.Tables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The data that this node stores, together with its tables and the store's clock.
///
/// Owner: the thread that opens it until the `Store` starts, then the applier.
public final class NodeState {
  private static final Logger LOG = LoggerFactory.getLogger(NodeState.class);

  /// The approximate limit for the total size of the messages in a batch.
  public static final long BATCH_BYTES = 4 << 20;

  private static final int FIRED_AT_ONCE_MAX = 1_000;

  /// The usual maximum age of a timestamp that another node has reported from its store's clock.
  /// This node's own estimate of the time is trusted if it is ahead of the reported time by no more
  /// than this.
  private static final long REPORT_AGE_MILLIS = 1_000;

  public final Clock clock;
  public final Tables tables;
  public final State state;
  public final LateEffects effects = new LateEffects();
  public final SyncTimes syncs;
  public final SyncSchedule syncSchedule = new SyncSchedule(); // used only on a single node
  public final Replication replication = new Replication();
  private volatile long startMillis;
  private final long startNanos;
  private final long startWallMillis;

  /// Loads the stored data from the tables. The store's clock continues from its last stored time,
  /// and does not include the downtime until [#resumeTime] is called.
  ///
  /// @throws StoreException if the tables cannot be read
  public NodeState(Tables tables, Clock clock) {
    this.clock = clock;
    this.syncs = new SyncTimes(clock);
    this.tables = tables;
    this.state = State.open(tables, effects, restored -> LOG.info("Restored {} so far", restored));
    this.startMillis = state.logTimeMillis();
    this.startWallMillis = clock.millis();
    this.startNanos = clock.nanos(); // read the clocks last, because restoring the state takes time
  }

  /// Advances the store's clock by the node's downtime. In a cluster, the node must have caught up
  /// first, because the downtime is computed from the system time saved with the last write, and an
  /// older write may predate a correction of the system clocks.
  ///
  /// @param reportedMillis the time that running nodes have just reported for the store's clock, or
  ///   0 if there is none
  public void resumeTime(long reportedMillis) {
    long estimate = estimatedTimeMillis();
    boolean isConfirmed =
        estimate >= reportedMillis && estimate <= reportedMillis + REPORT_AGE_MILLIS;
    advanceTo(reportedMillis == 0 || isConfirmed ? estimate : reportedMillis);
  }

  /// Estimates the current time on the store's clock: its time at the last write, plus the system
  /// time that has passed since that write. It uses the system clock only as read at startup,
  /// because that is when the nodes of a cluster compare their clocks. Time since startup comes
  /// from the monotonic clock.
  long estimatedTimeMillis() {
    long wallMillis = startWallMillis + (clock.nanos() - startNanos) / 1_000_000;
    return state.wallMillis() == 0
        ? wallMillis
        : state.logTimeMillis() + Math.max(0, wallMillis - state.wallMillis());
  }

  /// Returns the current time on the store's clock, which does not jump when the system clock is
  /// set. May be called from any thread.
  public long logTimeMillis() {
    return startMillis + (clock.nanos() - startNanos) / 1_000_000;
  }

  /// Advances the store's clock if the given time, such as a timestamp from another node, is ahead
  /// of it. Called by the applier.
  @SuppressWarnings("NonAtomicVolatileUpdate") // only the applier writes
  void advanceTo(long millis) {
    long behind = millis - logTimeMillis();
    if (behind > 0) {
      startMillis += behind;
    }
  }

  /// Starts a batch by applying everything that is due: delayed messages, wills and session
  /// expiries. It also removes some messages of deleted queues. If there is too much for one batch,
  /// the rest follows in the next one.
  ///
  /// @return whether anything was due
  public boolean applyWhatIsDue(long now) {
    if (state.hasGarbage()) {
      state.apply(new Command.Sweep(), now);
    }
    boolean any = false;
    for (Command.Due due : state.due(now, FIRED_AT_ONCE_MAX)) {
      if (state.publishedBytes() > BATCH_BYTES) {
        state.postpone();
        break;
      }
      state.apply(new Command.Fire(due), now);
      any = true;
    }
    return any;
  }

  /// Writes and syncs the batch. When this returns, the batch is on disk.
  public void commit() {
    syncs.begin();
    state.commit(clock.millis());
    syncs.end();
  }
}
