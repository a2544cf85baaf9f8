package io.relais.plugins.raft;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.log.Consensus.Expected;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.log.ReplicatedLog.Replica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Ratis state machine. It delegates to a [Replica], which applies log entries to this node's
/// data. Ratis calls all methods from the thread that applies entries, unless their comment says
/// otherwise.
final class RaftReplica extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  private final Replica replica;
  private final Consumer<Throwable> failed;
  private final RatisInternals ratis;
  private final DiskWatch disk;
  private volatile @Nullable LogFolder folder;
  private volatile @Nullable SyncedMark mark;
  private volatile RaftServer.@Nullable Division division;
  private boolean hasFreedBuffer; // used by the thread that writes the log
  private final ExecutorService fetcher =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("relais-checkpoint").daemon().factory());

  RaftReplica(Replica replica, RatisInternals ratis, DiskWatch disk, Consumer<Throwable> failed) {
    this.ratis = ratis;
    this.disk = disk;
    this.replica = replica;
    this.failed = failed;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    division = server.getDivision(group);
    Path root = storage.getStorageDir().getRoot().toPath();
    Path entries = storage.getStorageDir().getCurrentDir().toPath();
    // Check the log files for damage again, because the node may have waited a long time for its
    // peers since it checked them at startup.
    long checkpoint = replica.newestCheckpoint().index();
    for (Segment.Contents intact :
        new LogInspection(root).checkEntries(new Expected(checkpoint, checkpoint, -1))) {
      LogTail.repair(intact);
    }
    folder = new LogFolder(entries);
    folder.sync();
    getLifeCycle()
        .startAndTransition(() -> setLastAppliedTermIndex(termIndex(replica.newestCheckpoint())));
    // Keep the `SyncedMark` file outside the folder of the log segments. If it were inside, each
    // update of the file would make `LogFolder` sync that folder.
    mark =
        new SyncedMark(
            root, () -> getLastAppliedTermIndex().getIndex(), e -> notifyLogFailed(e, null));
  }

  /// Called by the thread that applies entries, and also by the thread that receives entries from
  /// the leader.
  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    ratis.dropCopy(requireNonNull(division), TermIndex.valueOf(entry));
    return super.startTransaction(entry, role);
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    try {
      replica.applyCached(
          new Position(entry.getTerm(), entry.getIndex()),
          entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    } catch (RuntimeException | Error e) {
      // Ratis would only log the error and continue with the next entry.
      failed.accept(new LogException("An entry of the log could not be applied: " + e, e));
      return CompletableFuture.failedFuture(e);
    }
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /// Called by the thread that writes the log, before it syncs entries.
  @Override
  public CompletableFuture<Void> flush(long index) {
    disk.onSync(index);
    ratis.cache.trim(requireNonNull(division));
    LogFolder logFolder = folder;
    try {
      if (logFolder != null) {
        logFolder.sync();
      }
      if (!hasFreedBuffer) {
        hasFreedBuffer = true;
        UnusedPages.free(ratis.writeBuffer(requireNonNull(division)));
      }
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      notifyLogFailed(e, null);
      return CompletableFuture.failedFuture(e);
    }
  }

  /// May be called from any thread.
  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    Throwable root = RaftLog.rootCause(cause);
    failed.accept(
        new LogException("The cluster log cannot be written: " + root.getMessage(), cause));
  }

  // ---- checkpoints

  /// Creates a snapshot (checkpoint) of this node's data. Ratis deletes the log entries up to the
  /// returned index. After a restart, Ratis continues after the log index that [#getLatestSnapshot]
  /// returns.
  @Override
  public long takeSnapshot() {
    return replica.makeCheckpoint().index();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    Position newest = replica.newestCheckpoint();
    return newest.index() < 0 ? null : new Checkpoint(termIndex(newest));
  }

  private record Checkpoint(TermIndex at) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return at;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of(); // Ratis does not transfer the checkpoint's files
    }
  }

  /// Called when the leader has already deleted the log entries that this node needs next. Fetches
  /// the leader's snapshot (checkpoint).
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            replica.fetchCheckpoint(leader);
            // no result is needed: the node closes and reopens its Raft log to load the fetched
            // snapshot, and Ratis repeats this call until then
            return null;
          } catch (Exception e) {
            LOG.warn("The checkpoint of {} could not be fetched: {}", leader, e.toString());
            throw new CompletionException(e);
          }
        },
        fetcher);
  }

  @Override
  public void close() throws IOException {
    fetcher.shutdownNow();
    SyncedMark syncedMark = mark;
    if (syncedMark != null) {
      syncedMark.close();
    }
    super.close();
  }

  private static TermIndex termIndex(Position at) {
    return TermIndex.valueOf(at.term(), at.index());
  }
}
