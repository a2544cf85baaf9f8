package io.relais.plugins.raft;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/// Lets a node vote for a member that joined while the node was offline. Raft requires this,
/// because that member may be the only one with the whole log. Ratis rejects unknown candidates, so
/// this class replaces such a candidate's name with the name of another voter. Ratis still compares
/// the terms and the logs.
///
/// Owner: guarded by this object's lock.
final class Votes {
  private final RaftServer server;
  private final Candidacy candidacy;

  Votes(RaftServer server, Candidacy candidacy) {
    this.server = server;
    this.candidacy = candidacy;
  }

  synchronized RequestVoteReplyProto respond(RequestVoteRequestProto request) throws IOException {
    var head = request.getServerRequest();
    RaftServer.Division division =
        server.getDivision(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
    RaftPeerId name = knownName(RaftPeerId.valueOf(head.getRequestorId()), division);
    wakeIfNeeded(division, RaftPeerId.valueOf(head.getRequestorId()));
    RaftStorageMetadata before = division.getRaftStorage().getMetadataFile().getMetadata();

    var renamed = request.toBuilder();
    renamed.getServerRequestBuilder().setRequestorId(name.toByteString());
    var reply = server.requestVote(renamed.build()).toBuilder();
    reply.getServerReplyBuilder().setRequestorId(head.getRequestorId());

    if (request.getPreVote() && candidacy.supports(division, request)) {
      reply.getServerReplyBuilder().setSuccess(true);
    }
    // Refuse a second vote for the same name in one term. Ratis would grant it, but this class
    // renames unknown candidates, so the name may now stand for a different candidate.
    if (!request.getPreVote()
        && before.getTerm() == request.getCandidateTerm()
        && name.equals(before.getVotedFor())) {
      reply.getServerReplyBuilder().setSuccess(false);
    }
    // Never tell the candidate to shut down, as Ratis does if the candidate is not a voter. It may
    // be a new member that is still copying the log. Only its removal from the cluster's member
    // list (`Roster`) may shut down a node.
    return reply.setShouldShutdown(false).build();
  }

  /// Enables voting on a node that is still starting. After startup, Ratis does not vote until its
  /// log or a leader confirms that the node is a cluster member. But when a cluster grows from one
  /// voter to two, the first voter may be the only one that knows about the change, and it cannot
  /// become leader without the second. So the second voter sends itself a heartbeat in the name of
  /// the first. The heartbeat changes no log entries.
  private void wakeIfNeeded(RaftServer.Division division, RaftPeerId candidate) throws IOException {
    RaftConfiguration members = division.getRaftConf();
    Collection<RaftPeer> earlier =
        members.getPreviousPeers().isEmpty()
            ? members.getCurrentPeers()
            : members.getPreviousPeers();
    if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING
        || !earlier.stream().map(RaftPeer::getId).toList().equals(List.of(candidate))) {
      return;
    }
    var heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(division.getInfo().getCurrentTerm())
            .setLeaderCommit(-1);
    heartbeat
        .getServerRequestBuilder()
        .setRequestorId(candidate.toByteString())
        .setReplyId(server.getId().toByteString())
        .getRaftGroupIdBuilder()
        .setId(division.getMemberId().getGroupId().toByteString());
    server.appendEntries(heartbeat.build());
  }

  /// Returns the name under which Ratis sees a candidate. Ratis rejects unknown candidates, so an
  /// unknown name is replaced with that of another voter. This node's own name is never used: its
  /// votes for itself bypass this class, so two votes under that name could not be prevented.
  private RaftPeerId knownName(RaftPeerId candidate, RaftServer.Division division) {
    var others =
        division.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .filter(voter -> !voter.equals(server.getId()))
            .toList();
    return others.isEmpty() || others.contains(candidate) ? candidate : others.getFirst();
  }
}
