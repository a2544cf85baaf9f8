package io.relais.plugins.raft;

import static io.relais.plugins.raft.LoneNode.NAME;
import static io.relais.plugins.raft.LoneNode.TERM;
import static io.relais.plugins.raft.LoneNode.appendRequest;
import static io.relais.plugins.raft.LoneNode.assertConfirmed;
import static io.relais.plugins.raft.LoneNode.entry;
import static io.relais.plugins.raft.LoneNode.header;
import static io.relais.plugins.raft.LoneNode.join;
import static io.relais.plugins.raft.LoneNode.polling;
import static io.relais.plugins.raft.LoneNode.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RaftRequestHandlerTest {
  @RegisterExtension final LoneNode node = new LoneNode();

  @Test
  void a_repeated_entry_is_not_confirmed_before_it_is_on_the_disk() throws IOException {
    CompletableFuture<Boolean> disk = node.stallDisk();
    node.openAsFollower();
    var request = appendRequest("n2", TERM, entry(TERM, 0));
    CompletableFuture<byte[]> first = node.send(request);

    CompletableFuture<byte[]> repeated = node.send(request);

    assertThatThrownBy(() -> join(repeated)).hasCauseInstanceOf(EOFException.class);
    assertThat(first).isNotDone();
    disk.complete(true);
    assertConfirmed(first);
    assertConfirmed(node.send(request));
  }

  @Test
  void an_entry_is_not_confirmed_after_a_vote_in_a_later_term() throws IOException {
    CompletableFuture<Boolean> disk = node.stallDisk();
    node.openAsFollower();
    CompletableFuture<byte[]> response = node.send(appendRequest("n2", TERM, entry(TERM, 0)));

    RequestVoteReplyProto vote = node.requestVote(voteRequest("n3", TERM + 1));
    disk.complete(true);

    assertThat(vote.getServerReply().getSuccess()).isTrue();
    assertThatThrownBy(() -> join(response)).hasCauseInstanceOf(EOFException.class);
    assertThat(node.division().getRaftLog().getFlushIndex()).isZero();
  }

  /// The read lock stops the first request between Ratis's check and its append. The second request
  /// waits for five seconds before it is refused.
  @Test
  @Tag("modules")
  void no_request_is_handled_between_the_check_and_the_append_of_another() throws IOException {
    node.openAsFollower();
    var later = appendRequest("n3", TERM + 1, entry(TERM + 1, 0));
    CompletableFuture<byte[]> first;
    try (var _ = ((SegmentedRaftLog) node.division().getRaftLog()).readLock()) {
      first = node.sendInBackground(appendRequest("n2", TERM, entry(TERM, 0)));
      polling().until(() -> "n2".equals(node.log().leader()));

      CompletableFuture<byte[]> second = node.sendInBackground(later);

      assertThatThrownBy(() -> join(second)).hasMessageContaining("busy with earlier entries");
      assertThat(node.log().term()).isEqualTo(TERM);
    }
    assertConfirmed(first);
    assertConfirmed(node.send(later));
  }

  @Test
  void entries_for_another_node_are_refused() throws IOException {
    node.openAsFollower();
    var request = appendRequest("n2", TERM, entry(TERM, 0)).setServerRequest(header("n2", "n3"));

    assertThatThrownBy(() -> node.append(request))
        .hasRootCauseMessage("This is the node %s, not n3", NAME);

    assertThat(node.division().getRaftLog().getNextIndex()).isZero();
  }

  @Test
  void a_vote_request_for_another_node_is_refused() throws IOException {
    node.openAsFollower();
    var request = voteRequest("n2", TERM + 1).setServerRequest(header("n2", "n3"));

    assertThatThrownBy(() -> node.requestVote(request))
        .hasRootCauseMessage("This is the node %s, not n3", NAME);

    assertThat(node.log().term()).isEqualTo(TERM);
  }

  @Test
  void a_closed_log_refuses_a_request_before_Ratis_can_log_an_error() throws IOException {
    node.openAsFollower();

    node.log().close();

    assertThatThrownBy(() -> node.append(appendRequest("n2", TERM)))
        .hasRootCauseMessage("This node is stopping");
  }

  @Test
  void the_thread_that_syncs_an_entry_also_confirms_it() throws IOException {
    CompletableFuture<Boolean> disk = node.stallDisk();
    node.openAsFollower();
    CompletableFuture<String> responder =
        node.send(appendRequest("n2", TERM, entry(TERM, 0)))
            .thenApply(_ -> Thread.currentThread().getName());

    disk.complete(true);

    assertThat(join(responder)).contains("SegmentedRaftLogWorker");
  }
}
