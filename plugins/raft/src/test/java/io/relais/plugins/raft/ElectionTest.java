package io.relais.plugins.raft;

import static io.relais.plugins.raft.LoneNode.NAME;
import static io.relais.plugins.raft.LoneNode.TERM;
import static io.relais.plugins.raft.LoneNode.appendRequest;
import static io.relais.plugins.raft.LoneNode.entry;
import static io.relais.plugins.raft.LoneNode.grant;
import static io.relais.plugins.raft.LoneNode.header;
import static io.relais.plugins.raft.LoneNode.polling;
import static io.relais.plugins.raft.LoneNode.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests when a node asks for votes, what it tells candidates, and when it forgets its leader.
class ElectionTest {
  @RegisterExtension final LoneNode node = new LoneNode();

  @Test
  void a_node_asks_for_no_pre_vote_until_it_has_applied_its_log() throws IOException {
    CompletableFuture<Boolean> applying = node.gate();
    node.onApply = _ -> applying.join();
    node.openAsFollower();
    node.append(appendRequest("n2", TERM, entry(TERM, 0)).setLeaderCommit(0));
    node.links.peers.put("n3", LoneNode::grant);
    RaftServerRpc connections = node.division().getRaftServer().getServerRpc();
    RequestVoteRequestProto preVote =
        voteRequest(NAME, TERM).setServerRequest(header(NAME, "n3")).setPreVote(true).build();

    assertThatThrownBy(() -> connections.requestVote(preVote))
        .hasMessage("This node is still applying its log");

    applying.complete(true);
    polling().until(() -> node.log().status().given() == 0);
    assertThat(connections.requestVote(preVote).getServerReply().getSuccess()).isTrue();
  }

  /// Ratis tells a candidate to shut down if its log ends before the latest list of members. Each
  /// leader begins its term with such a list, so the test needs a second term.
  @Test
  void the_only_voter_does_not_tell_a_joining_node_to_shut_down() throws IOException {
    node.founders = List.of(NAME);
    node.open();
    polling().until(() -> node.log().status().given() == 0);
    node.log().close();
    node.open();
    polling().until(() -> node.log().status().given() == 1);
    var request =
        voteRequest("n2", 1)
            .setPreVote(true)
            .setCandidateLastEntry(TermIndex.valueOf(1, 0).toProto());

    RequestVoteReplyProto reply = node.requestVote(request);

    assertThat(reply.getServerReply().getSuccess()).isFalse();
    assertThat(reply.getShouldShutdown()).isFalse();
  }

  @Test
  void a_follower_whose_leader_is_unreachable_does_not_wait_for_the_election_timeout()
      throws IOException {
    node.openAsFollower();
    node.append(appendRequest("n2", TERM, entry(TERM, 0)));
    node.links.peers.put(
        "n3",
        request -> {
          if (Frame.kindOf(request) != Frame.VOTE) {
            throw new EOFException();
          }
          return grant(request);
        });

    // The report is repeated, because a suspicion can expire while a busy machine pauses.
    polling()
        .untilAsserted(
            () -> {
              node.log().onUnreachable("n2");
              assertThat(node.log().leader()).isEqualTo(NAME);
            });
  }

  @Test
  void a_non_voter_knows_a_leader_that_it_has_heard_recently() throws IOException {
    node.isVoter = false;
    node.open();

    node.append(appendRequest("n2", 1));

    assertThat(node.log().leader()).isEqualTo("n2");
  }

  @Test
  void a_non_voter_forgets_a_silent_leader() throws IOException {
    node.isVoter = false;
    node.election = Duration.ofMillis(50);
    node.open();

    node.append(appendRequest("n2", 1));

    polling().until(() -> node.log().leader() == null);
    assertThat(node.division().getInfo().isListener()).isTrue();
  }
}
