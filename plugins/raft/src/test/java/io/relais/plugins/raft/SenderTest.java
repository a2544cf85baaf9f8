package io.relais.plugins.raft;

import static io.relais.plugins.raft.LoneNode.NAME;
import static io.relais.plugins.raft.LoneNode.TERM;
import static io.relais.plugins.raft.LoneNode.appendRequest;
import static io.relais.plugins.raft.LoneNode.assertConfirmed;
import static io.relais.plugins.raft.LoneNode.entry;
import static io.relais.plugins.raft.LoneNode.grant;
import static io.relais.plugins.raft.LoneNode.header;
import static io.relais.plugins.raft.LoneNode.join;
import static io.relais.plugins.raft.LoneNode.polling;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SenderTest {
  @RegisterExtension final LoneNode node = new LoneNode();

  @Test
  void a_follower_whose_checkpoint_ends_right_before_the_log_gets_entries() throws IOException {
    node.openAsFollower();
    // A new term begins a new segment, and a checkpoint deletes only whole segments.
    node.append(
        appendRequest("n2", TERM, entry(1, 0), entry(1, 1), entry(TERM, 2), entry(TERM, 3))
            .setLeaderCommit(3));
    polling().until(() -> node.log().status().given() == 3);
    node.log().requestCheckpoint();
    polling().until(() -> node.division().getRaftLog().getStartIndex() == 2);
    var firstEntry = new CompletableFuture<Long>();
    node.links.peers.put("n2", followerWithCheckpoint(1, firstEntry));

    elect();

    assertThat(join(firstEntry)).isEqualTo(2);
  }

  /// Returns a follower that has a checkpoint up to index `last`, and an empty log.
  ///
  /// @param firstEntry completed with the index of the first entry that the follower accepts
  private static ScriptedLinks.Peer followerWithCheckpoint(
      long last, CompletableFuture<Long> firstEntry) {
    return frame ->
        switch (Frame.kindOf(frame)) {
          case VOTE -> grant(frame);
          case CHECKPOINT ->
              Frame.CHECKPOINT.with(
                  InstallSnapshotReplyProto.newBuilder()
                      .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
                      .setSnapshotIndex(last)
                      .build());
          case APPEND -> {
            var request = Frame.read(frame, AppendEntriesRequestProto.parser());
            var reply = AppendEntriesReplyProto.newBuilder().setMatchIndex(-1);
            reply.getServerReplyBuilder().setCallId(request.getServerRequest().getCallId());
            if (!firstEntry.isDone() && request.getPreviousLog().getIndex() > last) {
              reply.setResult(AppendResult.INCONSISTENCY).setNextIndex(last + 1);
            } else if (request.getEntriesCount() > 0) {
              firstEntry.complete(request.getEntries(0).getIndex());
              reply.setMatchIndex(request.getEntriesList().getLast().getIndex());
            }
            yield Frame.APPEND.with(reply.build());
          }
          case NOTICE, ELECTION -> throw new EOFException();
        };
  }

  @Test
  void a_leader_follows_its_successor_while_a_connection_attempt_is_blocked() throws IOException {
    node.openAsFollower();
    node.append(appendRequest("n2", TERM, entry(TERM, 0)));
    var isBlocked = new CompletableFuture<Boolean>();
    CompletableFuture<Boolean> network = node.gate();
    node.links.peers.put("n2", LoneNode::grant);
    node.links.beforeAccept =
        () -> {
          if (node.division().getInfo().isLeader()) {
            isBlocked.complete(true);
            network.join(); // ignores interrupts, as a socket does
          }
        };
    elect();
    join(isBlocked);

    CompletableFuture<byte[]> response = node.sendInBackground(appendRequest("n3", TERM + 2));

    assertConfirmed(response);
    assertThat(node.log().leader()).isEqualTo("n3");
  }

  /// Makes n2 transfer the leadership to the node.
  private void elect() {
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header("n2", NAME))
            .setLeaderLastEntry(TermIndex.valueOf(TERM, 0).toProto());
    join(node.links.deliver(Frame.ELECTION.with(request.build())));
    polling().until(() -> NAME.equals(node.log().leader()));
  }
}
