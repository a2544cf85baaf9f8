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

/// Keeps one follower up to date: opens an [EntryStream] to it, again after each failure, and
/// offers it a checkpoint if the log is too short.
///
/// Owner: its thread, which Ratis starts. Any thread may notify it.
final class Sender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(Sender.class);
  private static final long OFFERS_EACH_MILLIS = 10;
  private static final long LASTING_MILLIS = 1_000;

  /// A read can also fail once because the log was shortened meanwhile.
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

  /// If a node is elected while a member is leaving, its first entry finishes that change. But
  /// Ratis keeps the sender for the former member, and then refuses to add that member again.
  @Override
  public void start() {
    boolean hasLeft =
        !getLeaderState().isFollowerBootstrapping(getFollower())
            && getServer()
                    .getRaftConf()
                    .getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                == null;
    if (hasLeft) {
      getLeaderState().restart(this); // removes it, and makes a new one only for a member
    } else {
      super.start();
    }
  }

  @Override
  public void run() throws InterruptedException {
    long failures = 0; // of connections that did not last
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
        failures = startTime.elapsedTimeMs() < LASTING_MILLIS ? failures + 1 : 0;
        LOG.debug("The log cannot be sent to {}: {}", member, e.toString());
      } finally {
        stream = null;
      }
      pauseAfter(failures);
    }
  }

  /// Stays far below the election timeout, because no heartbeat leaves meanwhile.
  private void pauseAfter(long errors) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(Math.min(errors * errors, Math.min(200, timeoutMillis() / 5)));
  }

  private int timeoutMillis() {
    return getServer().properties().minRpcTimeoutMs();
  }

  /// @return the milliseconds until it must be called again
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
    return OFFERS_EACH_MILLIS;
  }

  /// If the checkpoint of a follower ends right before the log of the leader, Ratis would offer it
  /// a checkpoint again and again, although it needs only entries.
  @Override
  public boolean shouldInstallSnapshot(boolean hasSnapshot) {
    long next = getFollower().getNextIndex();
    boolean joins =
        getFollower().hasAttemptedToInstallSnapshot()
            && next == getFollower().getSnapshotIndex() + 1
            && next == getRaftLog().getStartIndex();
    return !joins && super.shouldInstallSnapshot(hasSnapshot);
  }

  /// Large entries can keep a slow network busy for longer than an election timeout. Until they are
  /// confirmed, heartbeats take another connection.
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

  /// A heartbeat if one is due, or else the next entries.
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

  /// Call this between making a request and sending it: the next leader may have changed the log.
  void requireLeading() throws IOException {
    if (!isRunning()) {
      throw new IOException("This node is no longer the leader");
    }
  }

  /// The log of the follower does not end before this entry.
  void onMismatch(long firstEntry, long requestedIndex) {
    getFollower().setNextIndex(getNextIndexForInconsistency(firstEntry, requestedIndex));
  }

  /// Can take the lock of Ratis, so hold no other.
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

  /// Any thread.
  void disconnect() {
    EntryStream open = stream;
    if (open != null) {
      open.abort();
    }
  }

  /// Ratis would not follow a new leader until the thread has ended, which may be connecting.
  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    var unused = super.stopAsync();
    disconnect();
    return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
  }

  @Override
  public boolean hasPendingDataRequests() {
    EntryStream open = stream;
    return open != null && open.unanswered.hasEntries();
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
