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

/// Creates the checkpoints of a running node, which are copies of its tables, and fetches a
/// checkpoint from another node if this node is too far behind. Writing and syncing happen on a
/// separate thread, so the applier only has to link the tables' files into the checkpoint.
///
/// Owner: the applier, unless a method says otherwise.
public final class CheckpointKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointKeeper.class);

  /// A checkpoint is due after this many bytes of log entries, or after [#DUE_NANOS] if at least
  /// one entry was applied.
  private static final long DUE_BYTES = 256 << 20;

  private static final long DUE_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  // Checkpoints are renewed when the disk has lost this fraction of its room, and this many bytes.
  private static final int LOST_DIVISOR = 4;
  private static final long LOST_BYTES_MIN = 4 << 20;

  private final Clock clock;
  private final CheckpointStorage checkpoints;
  private final Supplier<Map<String, Presence>> others;
  private final CopySources sources;
  private final Tables tables;
  private final Runnable wake;
  private final ExecutorService thread;
  private final AtomicBoolean isCreating = new AtomicBoolean();
  // whether the applier can now link the tables' files into the checkpoint
  private volatile boolean isPrepared;
  private volatile @Nullable Exception failure;
  private volatile boolean hasFetched;
  private boolean closed; // guarded by this
  private long bytes;
  private long createdNanos;
  private int renewals;
  private long renewalNanos;
  private long sparePeakBytes; // since the last renewal for lack of space

  /// @param wake wakes the applier, so that it calls [#poll] soon
  /// @param thread the executor for writing and syncing, which [#close] shuts down
  public CheckpointKeeper(
      CheckpointStorage checkpoints,
      Supplier<Map<String, Presence>> others,
      Tables tables,
      Runnable wake,
      ExecutorService thread,
      Clock clock) {
    this.clock = clock;
    this.createdNanos = clock.nanos();
    this.checkpoints = checkpoints;
    this.others = others;
    this.sources = new CopySources(clock);
    this.tables = tables;
    this.wake = wake;
    this.thread = thread;
  }

  /// Returns the log position of the newest checkpoint. May be called from any thread.
  public Position newest() {
    return checkpoints.newest();
  }

  public void onApplied(int entryBytes) {
    bytes += entryBytes;
  }

  public void makeDue() {
    bytes = DUE_BYTES;
  }

  /// Requests two new checkpoints after a compaction. The compaction has removed deleted data from
  /// the tables, but the checkpoints and the log still contain that data. A node keeps its last two
  /// checkpoints, so it takes two new ones to get rid of the data.
  public void renewAll() {
    renewals = 2;
    renewalNanos = RENEWAL_NANOS;
  }

  /// Renews the checkpoints at once when the disk has lost a part of its room. The log, and the
  /// files that only checkpoints still contain, would otherwise use up the room of a small disk.
  public void onDiskChecked(long spareBytes) {
    sparePeakBytes = Math.max(sparePeakBytes, spareBytes);
    if (sparePeakBytes - spareBytes > Math.max(LOST_BYTES_MIN, spareBytes / LOST_DIVISOR)) {
      sparePeakBytes = spareBytes;
      renewals = 2;
      renewalNanos = 0;
    }
  }

  /// Whether a checkpoint has been requested, but cannot be created until the log has a new entry.
  public boolean needsEntry() {
    return renewals > 0 && bytes == 0;
  }

  /// Returns true once for each checkpoint that is due.
  public boolean takeDue() {
    long dueNanos = renewals > 0 ? renewalNanos : DUE_NANOS;
    boolean isDue = bytes >= DUE_BYTES || bytes > 0 && clock.nanos() - createdNanos >= dueNanos;
    if (!isDue || isCreating.get()) {
      return false;
    }
    bytes = 0;
    renewals = Math.max(0, renewals - 1);
    createdNanos = clock.nanos();
    return true;
  }

  /// Begins a checkpoint. May be called from any thread, and does not block.
  ///
  /// @param isDiskFull if true, the log may be truncated even if another node still needs its
  ///   entries
  /// @return the position up to which the log may delete entries
  public synchronized Position begin(boolean isDiskFull) {
    Position newest = checkpoints.newest();
    if (closed) {
      return Position.NONE;
    }
    if (isCreating.compareAndSet(false, true)) {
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

  /// Continues a pending checkpoint. The applier calls this between two log entries.
  ///
  /// @throws StoreException if a checkpoint cannot be created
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
      isCreating.set(false);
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
      isCreating.set(false);
    } catch (IOException | RuntimeException e) {
      failure = e;
    }
  }

  /// Downloads a checkpoint from the leader, or from another node if the leader's copy is damaged.
  /// The checkpoint is used when the store is next opened. The replicated log calls this method
  /// repeatedly until the download succeeds. May be called from any thread.
  public void fetch(String leader) throws IOException {
    String from = hasFetched ? null : sources.choose(leader, others.get());
    String name = from == null ? "" : download(from, from.equals(leader));
    if (!name.isEmpty()) {
      // Make `begin` return NONE, so that the log does not mistake the download for a local
      // checkpoint.
      synchronized (this) {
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

  /// Whether a checkpoint has been downloaded. May be called from any thread.
  public boolean hasFetched() {
    return hasFetched;
  }

  /// Stops creating checkpoints, and waits for any checkpoint that is almost finished.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    thread.close();
  }
}
