package io.relais.cluster.state;

import io.relais.cluster.Replication;
import io.relais.cluster.SyncTimes;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.table.Tables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state on this node, with its tables and its clock.
///
/// Owner: the thread that opens it until the `Store` starts, then the applier.
public final class NodeState {
  private static final Logger LOG = LoggerFactory.getLogger(NodeState.class);

  /// The approximate size of the messages in a batch.
  public static final long BATCH_BYTES = 4 << 20;

  private static final int FIRED_AT_ONCE_MAX = 1_000;

  /// A report from another node is usually younger than this.
  private static final long REPORT_AGE_MILLIS = 1_000;

  public final Clock clock;
  public final Tables tables;
  public final State state;
  public final LateEffects effects = new LateEffects();
  public final SyncTimes syncs;
  public final SyncSchedule syncSchedule = new SyncSchedule(); // of a single node
  public final Replication replication = new Replication();
  private volatile long startMillis;
  private final long startNanos;
  private final long startWallMillis;

  /// Restores the state from the tables. The log time lacks the downtime until [#resumeTime].
  ///
  /// @throws StoreException if they cannot be read
  public NodeState(Tables tables, Clock clock) {
    this.clock = clock;
    this.syncs = new SyncTimes(clock);
    this.tables = tables;
    this.state = State.open(tables, effects, restored -> LOG.info("Restored {} so far", restored));
    this.startMillis = state.logTimeMillis();
    this.startWallMillis = clock.millis();
    this.startNanos = clock.nanos(); // not earlier: a restore takes time
  }

  /// Sets the log time after a start. In a cluster, the node must have caught up first, because an
  /// older state may be from before the system clocks were corrected.
  ///
  /// @param reportedMillis the log time that running nodes have just reported; 0: there is none
  public void resumeTime(long reportedMillis) {
    long estimate = estimatedTimeMillis();
    boolean isConfirmed =
        estimate >= reportedMillis && estimate <= reportedMillis + REPORT_AGE_MILLIS;
    advanceTo(reportedMillis == 0 || isConfirmed ? estimate : reportedMillis);
  }

  /// The log time of the last write, plus the system time that has passed since then. It uses the
  /// system time from the start, when a cluster's nodes have compared their clocks.
  long estimatedTimeMillis() {
    long wallMillis = startWallMillis + (clock.nanos() - startNanos) / 1_000_000;
    return state.wallMillis() == 0
        ? wallMillis
        : state.logTimeMillis() + Math.max(0, wallMillis - state.wallMillis());
  }

  /// See `Store.logTimeMillis`. Any thread.
  public long logTimeMillis() {
    return startMillis + (clock.nanos() - startNanos) / 1_000_000;
  }

  /// Another node's log time is ahead: continue from there. Called by the applier.
  @SuppressWarnings("NonAtomicVolatileUpdate") // only the applier writes
  void advanceTo(long millis) {
    long behind = millis - logTimeMillis();
    if (behind > 0) {
      startMillis += behind;
    }
  }

  /// Starts a batch with everything that is due: messages, wills, and expired sessions. It also
  /// deletes entries of old queues. If there is too much for one batch, the rest follows in the
  /// next one.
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

  /// Writes the batch. When this returns, it is on disk.
  public void commit() {
    syncs.begin();
    state.commit(clock.millis());
    syncs.end();
  }
}
