package io.relais.cluster.checkpoint;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the checkpoints of a running node, and fetches one if the node is too far behind. Writing
/// and syncing take place on a thread of its own. The applier only links the files.
///
/// Owner: the applier, unless a method says otherwise.
public final class CheckpointKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointKeeper.class);

  /// A checkpoint is due after this many bytes of entries, or after this time if there was an
  /// entry.
  private static final long DUE_BYTES = 256 << 20;

  private static final long DUE_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Clock clock;
  private final CheckpointStorage checkpoints;
  private final Supplier<Map<String, Presence>> others;
  private final CopySources sources;
  private final Tables tables;
  private final Runnable wake;
  private final ExecutorService thread;
  private final AtomicBoolean isMaking = new AtomicBoolean();
  private volatile boolean isPrepared; // the applier links the files next
  private volatile @Nullable Exception failure;
  private volatile boolean hasFetched;
  private boolean closed; // guarded by this
  private long bytes;
  private long madeNanos;
  private int renewals;

  /// @param wake lets the applier call [#poll] soon
  /// @param thread is closed with this
  public CheckpointKeeper(
      CheckpointStorage checkpoints,
      Supplier<Map<String, Presence>> others,
      Tables tables,
      Runnable wake,
      ExecutorService thread,
      Clock clock) {
    this.clock = clock;
    this.madeNanos = clock.nanos();
    this.checkpoints = checkpoints;
    this.others = others;
    this.sources = new CopySources(clock);
    this.tables = tables;
    this.wake = wake;
    this.thread = thread;
  }

  /// Any thread.
  public Position newest() {
    return checkpoints.newest();
  }

  public void onApplied(int entryBytes) {
    bytes += entryBytes;
  }

  public void makeDue() {
    bytes = DUE_BYTES;
  }

  /// Compaction has removed deleted data from the tables, but the checkpoints and the log still
  /// contain that data. It takes two new checkpoints to replace both.
  public void renewAll() {
    renewals = 2;
  }

  /// Whether a checkpoint is wanted although the log has no entry after the last one.
  public boolean needsEntry() {
    return renewals > 0 && bytes == 0;
  }

  /// True once for each checkpoint that is due.
  public boolean takeDue() {
    long dueNanos = renewals > 0 ? RENEWAL_NANOS : DUE_NANOS;
    boolean isDue = bytes >= DUE_BYTES || bytes > 0 && clock.nanos() - madeNanos >= dueNanos;
    if (!isDue || isMaking.get()) {
      return false;
    }
    bytes = 0;
    renewals = Math.max(0, renewals - 1);
    madeNanos = clock.nanos();
    return true;
  }

  /// Begins a checkpoint. Any thread, without waiting.
  ///
  /// @param isDiskFull the log is then shortened even if another node still needs it
  /// @return the log may delete the entries up to this one
  public synchronized Position begin(boolean isDiskFull) {
    Position newest = checkpoints.newest();
    if (closed) {
      return Position.NONE;
    }
    if (isMaking.compareAndSet(false, true)) {
      thread.execute(this::prepare);
    }
    return checkpoints.needsLog() && !isDiskFull ? Position.NONE : newest;
  }

  private void prepare() {
    try {
      checkpoints.release();
      tables.prepareCheckpoint();
      isPrepared = true;
      wake.run();
    } catch (IOException | RuntimeException e) {
      failure = e;
    }
  }

  /// Called between two entries.
  ///
  /// @throws StoreException if a checkpoint cannot be made
  public void poll(Position last) {
    if (isPrepared) {
      isPrepared = false;
      link(last);
    }
    Exception failed = failure;
    if (failed != null) {
      throw new StoreException("A checkpoint cannot be created: " + failed.getMessage(), failed);
    }
  }

  private synchronized void link(Position last) {
    if (closed || last.index() <= checkpoints.newest().index()) {
      isMaking.set(false);
      return;
    }
    try {
      checkpoints.begin(tables);
      thread.execute(() -> finish(last));
    } catch (IOException e) {
      failure = e;
    }
  }

  private void finish(Position at) {
    try {
      checkpoints.finish(at);
      isMaking.set(false);
    } catch (IOException | RuntimeException e) {
      failure = e;
    }
  }

  /// Downloads a checkpoint, from another node than the leader if the leader's copy is damaged. The
  /// next opening of the state uses it. The log calls this until it succeeds. Any thread.
  public void fetch(String leader) throws IOException {
    String from = hasFetched ? null : sources.choose(leader, others.get());
    String name = from == null ? "" : download(from, from.equals(leader));
    if (!name.isEmpty()) {
      synchronized (this) { // the log must not take it for one of this node
        closed = true;
      }
      checkpoints.accept(name);
      LOG.info("Copied the data from {}, because the log does not go back far enough", from);
      hasFetched = true;
      wake.run();
    }
  }

  private String download(String from, boolean isLeader) throws IOException {
    try {
      String name = checkpoints.download(from, isLeader ? Position.NONE : checkpoints.newest());
      if (name.isEmpty() && !isLeader) {
        sources.onUnusable(from);
      }
      return name;
    } catch (CheckpointStorage.DamagedCopyException e) {
      sources.onUnusable(from);
      LOG.warn("{}. Trying another source", e.getMessage());
      return "";
    }
  }

  /// Any thread.
  public boolean hasFetched() {
    return hasFetched;
  }

  /// Waits for a checkpoint that is almost finished.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    thread.close();
  }
}
