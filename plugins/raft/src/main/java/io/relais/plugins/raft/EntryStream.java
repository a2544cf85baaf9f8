package io.relais.plugins.raft;

import io.relais.cluster.peer.LogLinks.Line;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection that carries entries, commit notices and heartbeats to a follower. A thread that
/// has a small request writes it directly, which saves a thread switch. Any write that could block
/// is left to the [Sender]'s thread.
///
/// Owner: the sender's thread. Any thread may call [#trySend] and [#abort]. The stream has its own
/// thread for reading responses.
final class EntryStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EntryStream.class);

  /// [#trySend] sends only if the follower is at most this many entries behind. Older entries may
  /// have to be read from disk, which would block the caller.
  private static final int NEW_ENTRIES_MAX = 4;

  final InFlightRequests inFlight = new InFlightRequests();
  private final Sender sender;
  private final FollowerInfo follower;
  private final Line line;
  private final Timestamp opened = Timestamp.currentTime();
  private final ReentrantLock writing = new ReentrantLock();

  /// The lock that guards the follower's next index and the in-flight requests together. It is
  /// never held during a write.
  private final Object position = new Object();

  // A request that was too large to send without blocking, and is left for `sendAll`. Guarded by
  // `writing`.
  private @Nullable PreparedRequest deferred;
  private volatile long lastSentCommit = -1; // the last commit index that was sent
  private volatile boolean hasEnded;

  private record PreparedRequest(Frame kind, AppendEntriesRequestProto request) {}

  EntryStream(Sender sender, Line line) {
    this.sender = sender;
    this.follower = sender.getFollower();
    this.line = line;
    Thread.ofPlatform().daemon().name("relais-log-to-" + follower.getId()).start(this::read);
  }

  /// Sends what can be sent without blocking on the network.
  ///
  /// @return false if something is left for [#sendAll] to send
  boolean trySend() {
    long behind = sender.getRaftLog().getNextIndex() - follower.getNextIndex();
    if (!(behind > 0 && inFlight.hasRoom()) && !owesCommit()) {
      return true;
    }
    if (behind > NEW_ENTRIES_MAX || !inFlight.matches() || !writing.tryLock()) {
      return false;
    }
    try {
      return send(false);
    } catch (IOException e) {
      onFailure(e);
      return false;
    } finally {
      writing.unlock();
    }
  }

  void sendAll() throws IOException {
    if (inFlight.isOverdue(opened.elapsedTimeMs())) {
      throw new IOException("The node is not responding");
    }
    writing.lock();
    try {
      var unused = send(true);
    } finally {
      writing.unlock();
    }
  }

  private boolean send(boolean mayBlock) throws IOException {
    for (PreparedRequest next = deferred == null ? next() : deferred; next != null; next = next()) {
      if (!inFlight.fitsBuffer()) {
        if (!mayBlock) {
          deferred = next;
          return false;
        }
        sender.onLargeWrite();
      }
      deferred = null;
      sender.requireLeading();
      next.kind.send(next.request, line);
    }
    return true;
  }

  private @Nullable PreparedRequest next() throws IOException {
    synchronized (position) {
      if (hasEnded) {
        throw new IOException("The connection has ended");
      }
      try {
        AppendEntriesRequestProto request = sender.nextRequest(inFlight.hasRoom());
        if (request == null) {
          return notice();
        }
        inFlight.onRequest(
            request.getServerRequest().getCallId(),
            request.getEntriesCount() == 0
                ? InFlightRequests.NO_ENTRY
                : request.getEntries(0).getIndex(),
            request.getSerializedSize(),
            opened.elapsedTimeMs());
        return new PreparedRequest(Frame.APPEND, request);
      } catch (IllegalArgumentException
          | IllegalStateException e) { // the log was closed or truncated
        throw new IOException(e);
      }
    }
  }

  /// Builds a request without entries that tells the follower the new commit index, or returns null
  /// if none is due. Ratis itself only reports a commit with the next entry or heartbeat, so the
  /// follower's clients would wait for up to half a second.
  private @Nullable PreparedRequest notice() {
    if (!owesCommit()) {
      return null;
    }
    lastSentCommit = usableCommit();
    AppendEntriesRequestProto notice =
        sender.withoutEntries(sender.getPrevious(lastSentCommit + 1));
    inFlight.onNotice(notice.getSerializedSize());
    return new PreparedRequest(Frame.NOTICE, notice);
  }

  private boolean owesCommit() {
    return usableCommit() > lastSentCommit && inFlight.matches();
  }

  /// Returns the commit index, capped at the follower's match index, because the follower can only
  /// apply entries that are on its disk.
  private long usableCommit() {
    return Math.min(sender.getRaftLog().getLastCommittedIndex(), follower.getMatchIndex());
  }

  void continueAfter(long checkpoint) {
    synchronized (position) {
      follower.setSnapshotIndex(checkpoint);
    }
  }

  private void read() {
    try {
      while (!hasEnded) {
        onReply(
            Frame.read(
                line.receive(Frame.RESPONSE_BYTES_MAX, Duration.ZERO),
                AppendEntriesReplyProto.parser()));
      }
    } catch (IOException | RuntimeException e) {
      onFailure(e);
    }
  }

  private void onReply(AppendEntriesReplyProto reply) {
    synchronized (position) {
      if (hasEnded) {
        return;
      }
      boolean isAccepted = reply.getResult() == AppendResult.SUCCESS;
      OptionalLong first =
          inFlight.onResponse(
              reply.getServerReply().getCallId(), isAccepted, opened.elapsedTimeMs());
      if (isAccepted) {
        follower.updateNextIndex(reply.getMatchIndex() + 1);
      } else if (first.isPresent() && reply.getResult() == AppendResult.INCONSISTENCY) {
        sender.onMismatch(first.getAsLong(), reply.getNextIndex());
      }
    }
    sender.onReply(reply);
  }

  private void onFailure(Exception cause) {
    LOG.debug("The log connection to {} was closed: {}", follower.getId(), cause.toString());
    abort();
  }

  void abort() {
    hasEnded = true;
    line.close();
    sender.getEventAwaitForSignal().signal();
  }

  /// Closes the connection, and rewinds the follower's next index to the first unconfirmed entry.
  /// Those entries must be sent again even if the follower already has them, because it confirms
  /// entries only in response to the entries themselves, not to a heartbeat.
  @Override
  public void close() {
    abort();
    synchronized (position) {
      inFlight.firstEntry().ifPresent(follower::setNextIndex);
    }
  }
}
