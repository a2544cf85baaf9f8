package io.relais.plugins.raft;

import io.relais.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one follower up to date. The sender opens an [EntryStream] to the follower and reopens it
/// after each failure. If the log no longer has the entries that the follower needs, the sender
/// offers it a snapshot (checkpoint).
///
/// Owner: its own thread, which Ratis starts. Any thread may notify it.
final class Sender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(Sender.class);
  private static final long OFFER_INTERVAL_MILLIS = 10;
  private static final long STABLE_CONNECTION_MILLIS = 1_000;

  /// The number of consecutive failed reads after which the failure is reported. A single read can
  /// fail just because the log was truncated concurrently.
  private static final int READ_ATTEMPTS = 10;

  private final Connections connections;
  private final EntryReader entries;
  private final Consumer<Throwable> unreadable;
  private final AtomicInteger failedReads = new AtomicInteger();
  private final String member;
  private final KeptSignal signal = new KeptSignal(Duration.ZERO);
  private final AtomicLong calls = new AtomicLong();
  private volatile @Nullable EntryStream stream;
  private @Nullable Thread heartbeats;

  /// @param unreadable gets the cause if the entries for this follower cannot be read from the disk
  Sender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      EntryReader entries,
      Consumer<Throwable> unreadable) {
    super(server, state, follower);
    this.entries = entries;
    this.unreadable = unreadable;
    connections = (Connections) getServerRpc();
    member = follower.getId().toString();
  }

  /// Starts the sender, unless its follower has left the cluster. This happens if a leader is
  /// elected while a member is leaving, because the new leader's first entry completes the removal.
  /// Ratis would keep the sender for the former member, and would then refuse to add that member
  /// again.
  @Override
  public void start() {
    boolean hasLeft =
        !getLeaderState().isFollowerBootstrapping(getFollower())
            && getServer()
                    .getRaftConf()
                    .getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                == null;
    if (hasLeft) {
      // removes this sender, and creates a new one only for a current member
      getLeaderState().restart(this);
    } else {
      super.start();
    }
  }

  @Override
  public void run() throws InterruptedException {
    long failures = 0; // consecutive connections that failed soon after opening
    while (isRunning()) {
      Timestamp startTime = Timestamp.currentTime();
      try (var opened = new EntryStream(this, connections.open(member))) {
        stream = opened;
        triggerHeartbeat();
        while (isRunning()) {
          long pauseMillis = offerCheckpoint(opened);
          opened.sendAll();
          var unused =
              signal.await(
                  Math.clamp(getHeartbeatWaitTimeMs(), 1, pauseMillis), TimeUnit.MILLISECONDS);
          pauseAfter(getFollower().getErrorState().getErrorCountToDelay());
        }
      } catch (IOException e) {
        failures = startTime.elapsedTimeMs() < STABLE_CONNECTION_MILLIS ? failures + 1 : 0;
        LOG.debug("The log cannot be sent to {}: {}", member, e.toString());
      } finally {
        stream = null;
      }
      pauseAfter(failures);
    }
  }

  /// Backs off after errors. The pause stays far below the election timeout, because no heartbeats
  /// are sent during the pause.
  private void pauseAfter(long errors) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(Math.min(errors * errors, Math.min(200, timeoutMillis() / 5)));
  }

  private int timeoutMillis() {
    return getServer().properties().minRpcTimeoutMs();
  }

  /// @return the maximum time until this method must be called again, in milliseconds
  private long offerCheckpoint(EntryStream opened) throws IOException {
    TermIndex first = shouldNotifyToInstallSnapshot();
    if (first == null) {
      return Long.MAX_VALUE;
    }
    FollowerInfo follower = getFollower();
    InstallSnapshotRequestProto offer = newInstallSnapshotNotificationRequest(first);
    requireLeading();
    InstallSnapshotReplyProto reply = connections.installSnapshot(offer);
    follower.updateLastRpcResponseTime();
    switch (reply.getResult()) {
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        opened.continueAfter(reply.getSnapshotIndex());
        follower.setAttemptedToInstallSnapshot();
        getLeaderState().onFollowerCommitIndex(follower, reply.getSnapshotIndex());
      }
      case SUCCESS, SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      default -> LOG.trace("{} has no checkpoint yet: {}", member, reply.getResult());
    }
    return OFFER_INTERVAL_MILLIS;
  }

  /// Whether the follower needs a snapshot. If the follower's snapshot ends right before the
  /// leader's log begins, Ratis would keep offering it a snapshot, although it only needs log
  /// entries.
  @Override
  public boolean shouldInstallSnapshot(boolean hasSnapshot) {
    long next = getFollower().getNextIndex();
    boolean joins =
        getFollower().hasAttemptedToInstallSnapshot()
            && next == getFollower().getSnapshotIndex() + 1
            && next == getRaftLog().getStartIndex();
    return !joins && super.shouldInstallSnapshot(hasSnapshot);
  }

  /// Starts the heartbeat thread. Large entries can occupy a slow network for longer than an
  /// election timeout, so heartbeats use a separate connection until the entries are confirmed.
  void onLargeWrite() {
    if (heartbeats == null) {
      heartbeats = Threads.light().name("relais-heartbeats-" + member).start(this::sendHeartbeats);
    }
  }

  private void sendHeartbeats() {
    long pauseMillis = timeoutMillis() / 4;
    while (isRunning()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
      if (isRunning()
          && hasPendingDataRequests()
          && getFollower().getLastRpcResponseTime().elapsedTimeMs() >= pauseMillis) {
        try {
          onReply(connections.appendEntries(withoutEntries(null)));
        } catch (IOException e) {
          LOG.debug("A heartbeat did not reach {}: {}", member, e.toString());
        }
      }
    }
  }

  AppendEntriesRequestProto withoutEntries(@Nullable TermIndex previous) {
    return getLeaderState()
        .newAppendEntriesRequestProto(getFollower(), List.of(), previous, calls.getAndIncrement());
  }

  /// Returns a heartbeat if one is due, otherwise a request with the next entries, or null if there
  /// is nothing to send.
  @Nullable AppendEntriesRequestProto nextRequest(boolean hasRoom) throws IOException {
    boolean isHeartbeat = getHeartbeatWaitTimeMs() <= 0;
    if (!isHeartbeat && !(hasRoom && hasAppendEntries() && !shouldInstallSnapshot(true))) {
      return null;
    }
    AppendEntriesRequestProto request =
        isHeartbeat ? newAppendEntriesRequest(calls.getAndIncrement(), true) : withNextEntries();
    if (request != null) {
      int count = request.getEntriesCount();
      resetHeartbeatTrigger();
      getFollower().updateLastRpcSendTime(count == 0);
      if (count > 0) {
        getFollower().updateNextIndex(request.getEntries(count - 1).getIndex() + 1);
      }
    }
    return request;
  }

  /// @return null if the follower needs no entries, or needs a checkpoint first
  private @Nullable AppendEntriesRequestProto withNextEntries() throws IOException {
    FollowerInfo follower = getFollower();
    long next = follower.getNextIndex();
    TermIndex previous = getPrevious(next);
    if (previous == null && next > 0 && next != follower.getSnapshotIndex() + 1) {
      return null;
    }
    List<LogEntryProto> batch = read(next);
    return batch.isEmpty()
        ? null
        : getLeaderState()
            .newAppendEntriesRequestProto(follower, batch, previous, calls.getAndIncrement());
  }

  private List<LogEntryProto> read(long first) throws RaftLogIOException {
    try {
      List<LogEntryProto> batch = entries.readBatch(first, getRaftLog().getNextIndex());
      failedReads.set(0);
      return batch;
    } catch (RaftLogIOException e) {
      if (e.getCause() != null && failedReads.incrementAndGet() % READ_ATTEMPTS == 0) {
        unreadable.accept(e.getCause());
      }
      throw e;
    }
  }

  /// Throws if this node is no longer the leader. Call this between building a request and sending
  /// it, because a new leader may have changed the log.
  void requireLeading() throws IOException {
    if (!isRunning()) {
      throw new IOException("This node is no longer the leader");
    }
  }

  /// Adjusts the follower's next index after the follower has reported that its log does not end
  /// right before `firstEntry`.
  void onMismatch(long firstEntry, long requestedIndex) {
    getFollower().setNextIndex(getNextIndexForInconsistency(firstEntry, requestedIndex));
  }

  /// Handles a response from the follower. This may take Ratis's lock, so the caller must not hold
  /// any other lock.
  void onReply(AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    follower.updateLastRpcResponseTime();
    follower.getErrorState().updateErrorCount(reply.getResult() != AppendResult.SUCCESS);
    if (reply.getResult() == AppendResult.SUCCESS) {
      if (follower.updateMatchIndex(reply.getMatchIndex())) {
        getLeaderState().onFollowerSuccessAppendEntries(follower);
      }
      follower.updateCommitIndex(reply.getFollowerCommit());
      notifyLogAppender();
      return;
    }
    if (reply.getResult() == AppendResult.NOT_LEADER) {
      onFollowerTerm(reply.getTerm());
    }
    signal.signal();
  }

  /// Ratis calls this after each new entry and each commit.
  @Override
  public void notifyLogAppender() {
    EntryStream open = stream;
    if (open != null && !open.trySend()) {
      signal.signal();
    }
  }

  @Override
  public void triggerHeartbeat() {
    super.triggerHeartbeat();
    signal.signal();
  }

  /// May be called from any thread.
  void disconnect() {
    EntryStream open = stream;
    if (open != null) {
      open.abort();
    }
  }

  /// Stops the sender without waiting for its thread, which may be blocked in a connection attempt.
  /// Otherwise, Ratis would not follow a new leader until the thread has exited.
  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    var unused = super.stopAsync();
    disconnect();
    return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
  }

  @Override
  public boolean hasPendingDataRequests() {
    EntryStream open = stream;
    return open != null && open.inFlight.hasEntries();
  }

  @Override
  public KeptSignal getEventAwaitForSignal() {
    return signal;
  }

  @Override
  public long getCallId() {
    return calls.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Long::compare;
  }
}
