package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.runtime.Clock;
import io.relais.storage.table.StoreFailure;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the checkpoints of a running node, and fetches one if the node is too far behind. Writing
/// and syncing take place on a thread of its own. The applier only links the files.
///
/// Owner: the applier, unless a method says otherwise.
final class CheckpointKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointKeeper.class);

  /// A checkpoint is due after this many bytes of entries, or after this time if there was an
  /// entry.
  private static final long DUE_BYTES = 256 << 20;

  private static final long DUE_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Clock clock;
  private final Checkpoints checkpoints;
  private final CheckpointTransfer transfer;
  private final Tables tables;
  private final Runnable wake;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("relais-checkpoints").factory());
  private final AtomicBoolean isMaking = new AtomicBoolean();
  private final AtomicReference<@Nullable CompletableFuture<Position>> toLink =
      new AtomicReference<>();
  private volatile @Nullable Exception failure;
  private volatile boolean hasFetched;
  private boolean closed; // guarded by this
  private long bytes;
  private long madeNanos;

  /// @param wake lets the applier call [#look] soon
  CheckpointKeeper(
      Checkpoints checkpoints,
      CheckpointTransfer transfer,
      Tables tables,
      Runnable wake,
      Clock clock) {
    this.clock = clock;
    this.madeNanos = clock.nanos();
    this.checkpoints = checkpoints;
    this.transfer = transfer;
    this.tables = tables;
    this.wake = wake;
  }

  /// Any thread.
  Position newest() {
    return checkpoints.newest();
  }

  void onApplied(int entryBytes) {
    bytes += entryBytes;
  }

  void makeDue() {
    bytes = DUE_BYTES;
  }

  /// True once for each checkpoint that is due.
  boolean takeDue() {
    boolean isDue = bytes >= DUE_BYTES || bytes > 0 && clock.nanos() - madeNanos >= DUE_NANOS;
    if (!isDue || isMaking.get()) {
      return false;
    }
    bytes = 0;
    madeNanos = clock.nanos();
    return true;
  }

  /// Begins a checkpoint. Any thread, without waiting.
  ///
  /// @param isDiskFull the log is then shortened even if another node still needs it
  /// @return the log may delete the entries up to this one
  synchronized Position begin(boolean isDiskFull) {
    Position newest = checkpoints.newest();
    if (closed) {
      return Position.NONE;
    }
    if (isMaking.compareAndSet(false, true)) {
      thread.execute(this::make);
    }
    return transfer.needsLog() && !isDiskFull ? Position.NONE : newest;
  }

  private void make() {
    try {
      transfer.release();
      tables.prepareCheckpoint();
      Position at = askApplier().join();
      if (!at.equals(Position.NONE)) {
        checkpoints.finish(at);
      }
    } catch (IOException | RuntimeException e) {
      failure = e;
    } finally {
      isMaking.set(false);
    }
  }

  private synchronized CompletableFuture<Position> askApplier() {
    if (closed) {
      return CompletableFuture.completedFuture(Position.NONE);
    }
    var linked = new CompletableFuture<Position>();
    toLink.set(linked);
    wake.run();
    return linked;
  }

  /// Called between two entries.
  ///
  /// @throws StoreFailure if a checkpoint cannot be made
  void look(Position last) {
    CompletableFuture<Position> linked = toLink.get();
    if (linked != null) {
      try {
        boolean isNew = last.index() > checkpoints.newest().index();
        if (isNew) {
          checkpoints.begin(tables);
        }
        toLink.set(null);
        linked.complete(isNew ? last : Position.NONE);
      } catch (IOException e) {
        failure = e;
      }
    }
    Exception failed = failure;
    if (failed != null) {
      throw new StoreFailure("A checkpoint cannot be made: " + failed.getMessage(), failed);
    }
  }

  /// Downloads the checkpoint of another node. The next opening of the state uses it. Any thread.
  void fetch(String from) throws IOException {
    String name = hasFetched ? "" : transfer.download(from);
    if (!name.isEmpty()) {
      synchronized (this) { // the log must not take it for one of this node
        closed = true;
      }
      checkpoints.accept(name);
      LOG.info("Copied the data of {}, because the log does not go back far enough", from);
      hasFetched = true;
      wake.run();
    }
  }

  /// Any thread.
  boolean hasFetched() {
    return hasFetched;
  }

  /// Waits for a checkpoint that is almost finished.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      CompletableFuture<Position> linked = toLink.getAndSet(null);
      if (linked != null) {
        linked.complete(Position.NONE);
      }
    }
    thread.close();
  }
}
