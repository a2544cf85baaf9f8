package io.relais.plugins.raft;

import io.relais.cluster.peer.LogLinks.Line;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes requests from other nodes to Ratis, and adds checks that Ratis lacks. Vote requests are
/// passed to [Votes]. A response is not sent until the [VoteFile] is synced.
///
/// Owner: the threads that read the connections.
final class RaftRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RaftRequestHandler.class);
  private static final int APPEND_WAIT_SECONDS = 5;

  private final RaftServer server;
  private final VoteFile voteFile;
  private final Votes votes;

  /// Serializes appends. Ratis checks and appends entries in two separate steps, and entries from
  /// another connection must not be appended in between.
  private final ReentrantLock appending = new ReentrantLock();

  RaftRequestHandler(RaftServer server, VoteFile voteFile, Candidacy candidacy) {
    this.server = server;
    this.voteFile = voteFile;
    this.votes = new Votes(server, candidacy);
  }

  /// Serves the requests of one connection. A failed request ends the connection.
  void serve(Line line) throws IOException {
    try {
      while (true) {
        respond(line.receive(Frame.REQUEST_BYTES_MAX, Duration.ZERO), line);
      }
    } catch (CompletionException | IllegalStateException e) { // for example, while Ratis is closing
      throw new IOException(e);
    }
  }

  private void respond(byte[] frame, Line line) throws IOException {
    Frame kind = Frame.kindOf(frame);
    switch (kind) {
      case APPEND, NOTICE -> {
        var unused =
            append(Frame.read(frame, AppendEntriesRequestProto.parser()))
                .whenComplete(
                    (reply, failure) -> {
                      try {
                        if (failure != null) {
                          throw new IOException(failure);
                        }
                        if (kind == Frame.APPEND) {
                          line.send(kind.with(reply));
                        }
                      } catch (IOException e) {
                        LOG.debug("Entries were not confirmed: {}", e.toString());
                        line.close();
                      }
                    });
      }
      case VOTE -> line.send(kind.with(vote(Frame.read(frame, RequestVoteRequestProto.parser()))));
      case CHECKPOINT ->
          line.send(kind.with(checkpoint(Frame.read(frame, InstallSnapshotRequestProto.parser()))));
      case ELECTION ->
          line.send(
              kind.with(
                  server.startLeaderElection(
                      Frame.read(frame, StartLeaderElectionRequestProto.parser()))));
    }
  }

  private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    try {
      // Without a timeout, a hanging disk would block another thread for each new connection.
      if (!appending.tryLock(APPEND_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("The log is still busy with earlier entries");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("This node is stopping", e);
    }
    try {
      CompletableFuture<AppendEntriesReplyProto> written =
          server.appendEntriesAsync(withoutUncheckedCommit(request));
      voteFile.sync(division);
      return written.thenApply(reply -> checked(reply, request.getLeaderTerm(), division));
    } finally {
      appending.unlock();
    }
  }

  /// Caps the commit index at the request's last entry if the request names no previous entry.
  /// Without the cap, Ratis would also commit the next entry in this node's own log. That entry may
  /// come from a former leader, and once committed, it could never be replaced.
  private static AppendEntriesRequestProto withoutUncheckedCommit(
      AppendEntriesRequestProto request) {
    if (request.hasPreviousLog()) {
      return request;
    }
    long last = request.getEntriesCount() == 0 ? -1 : request.getEntriesList().getLast().getIndex();
    return request.toBuilder().setLeaderCommit(Math.min(request.getLeaderCommit(), last)).build();
  }

  /// Throws instead of returning a reply that wrongly confirms entries, which Ratis produces in two
  /// cases. First, it immediately confirms entries that arrive a second time, even if it is still
  /// writing them. Second, it confirms entries although it has meanwhile voted in a later term,
  /// based on a log without those entries.
  private static AppendEntriesReplyProto checked(
      AppendEntriesReplyProto reply, long term, RaftServer.Division division) {
    if (reply.getMatchIndex() > division.getRaftLog().getFlushIndex()
        || reply.getMatchIndex() >= 0 && term != division.getInfo().getCurrentTerm()) {
      throw new CompletionException(
          new IOException("The entries are not on the disk yet, or their term has ended"));
    }
    return reply;
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    RequestVoteReplyProto reply = votes.respond(request);
    voteFile.sync(division);
    return reply;
  }

  private InstallSnapshotReplyProto checkpoint(InstallSnapshotRequestProto request)
      throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    InstallSnapshotReplyProto reply = server.installSnapshot(request);
    voteFile.sync(division);
    return reply;
  }

  private RaftServer.Division division(RaftRpcRequestProto head) throws IOException {
    if (!head.getReplyId().equals(server.getId().toByteString())) {
      // Reject a request that is meant for another node. Otherwise, if this node has taken over
      // that node's IP address, the leader would count this node twice.
      throw new IOException(
          "This is the node %s, not %s"
              .formatted(server.getId(), head.getReplyId().toStringUtf8()));
    }
    if (server.getLifeCycleState().isClosingOrClosed()) {
      // Ratis would log an error with a stack trace during almost every normal shutdown.
      throw new IOException("This node is stopping");
    }
    return server.getDivision(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
  }
}
