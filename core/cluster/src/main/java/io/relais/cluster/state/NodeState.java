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

  /// The approximate limit for the total size of the messages in a batch.
  public static final long BATCH_BYTES = 4 << 20;

  private static final int FIRED_AT_ONCE_MAX = 1_000;

  /// The log time reported by another node is usually more recent than this.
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

  /// Restores the state from the tables. The log time does not include the downtime until
  /// [#resumeTime] is called.
  ///
  /// @throws StoreException if the tables cannot be read
  public NodeState(Tables tables, Clock clock) {
    this.clock = clock;
    this.syncs = new SyncTimes(clock);
    this.tables = tables;
    this.state = State.open(tables, effects, restored -> LOG.info("Restored {} so far", restored));
    this.startMillis = state.logTimeMillis();
    this.startWallMillis = clock.millis();
    this.startNanos = clock.nanos(); // read last, because the restore takes time
  }

  /// Sets the log time after a start. In a cluster, the node must have caught up first, because an
  /// older state may predate a correction of the system clocks.
  ///
  /// @param reportedMillis the log time that running nodes have just reported, or 0 if there is
  ///   none
  public void resumeTime(long reportedMillis) {
    long estimate = estimatedTimeMillis();
    boolean isConfirmed =
        estimate >= reportedMillis && estimate <= reportedMillis + REPORT_AGE_MILLIS;
    advanceTo(reportedMillis == 0 || isConfirmed ? estimate : reportedMillis);
  }

  /// Returns the log time of the last write, plus the system time that has passed since then. The
  /// estimate uses the system time from startup, when the nodes of a cluster have compared their
  /// clocks, and adds the monotonic time since startup.
  long estimatedTimeMillis() {
    long wallMillis = startWallMillis + (clock.nanos() - startNanos) / 1_000_000;
    return state.wallMillis() == 0
        ? wallMillis
        : state.logTimeMillis() + Math.max(0, wallMillis - state.wallMillis());
  }

  /// See `Store.logTimeMillis`. May be called from any thread.
  public long logTimeMillis() {
    return startMillis + (clock.nanos() - startNanos) / 1_000_000;
  }

  /// Advances the log time if the given time, such as another node's log time, is ahead of it.
  /// Called by the applier.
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

  /// Writes and syncs the batch. When this returns, the batch is on disk.
  public void commit() {
    syncs.begin();
    state.commit(clock.millis());
    syncs.end();
  }
}
