package io.relais.plugins.raft;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Starts an election as soon as the leader is unreachable, whereas Ratis would wait for one to two
/// timeouts. The election begins with a pre-vote, which passes only if a majority suspects that the
/// leader is down. So a single node with a false suspicion causes no disruption.
///
/// Owner: guarded by this object's lock, which is never held while calling Ratis to start an
/// election.
final class Candidacy {
  private static final long DOUBT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long BETWEEN_DOUBTS_NANOS = Duration.ofSeconds(10).toNanos();

  /// The delay between the voters' candidacies. They start one after another, so that they do not
  /// split the vote.
  private static final long TURN_NANOS = Duration.ofMillis(400).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(60).toNanos();

  private final RatisInternals ratis;
  private @Nullable RaftPeerId doubted;
  private long doubtedTerm = -1;
  private long sinceNanos;
  private long seenTerm;
  private long nextElectionNanos;

  Candidacy(RatisInternals ratis) {
    this.ratis = ratis;
  }

  /// Whether the node has applied all committed entries. Until it has, it could not serve as the
  /// leader.
  static boolean hasReplayed(RaftServer.Division division) {
    return division.getInfo().getLastAppliedIndex()
        >= division.getRaftLog().getLastCommittedIndex();
  }

  synchronized void onUnreachable(RaftServer.Division division, RaftPeerId member) {
    long term = division.getInfo().getCurrentTerm();
    long now = System.nanoTime();
    if (!member.equals(division.getInfo().getLeaderId())
        || term == doubtedTerm && now - sinceNanos < BETWEEN_DOUBTS_NANOS) {
      return;
    }
    String localId = division.getId().toString();
    long before =
        voters(division).stream()
            .filter(voter -> !voter.equals(member) && voter.toString().compareTo(localId) < 0)
            .count();
    doubted = member;
    doubtedTerm = term;
    seenTerm = term;
    sinceNanos = now;
    nextElectionNanos = now + before * TURN_NANOS;
  }

  private static List<RaftPeerId> voters(RaftServer.Division division) {
    return division.getRaftConf().getCurrentPeers().stream().map(peer -> peer.getId()).toList();
  }

  synchronized boolean doubts(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    if (System.nanoTime() - sinceNanos > DOUBT_NANOS
        || info.getCurrentTerm() != doubtedTerm && info.getLeaderId() != null) {
      doubted = null;
    }
    return doubted != null;
  }

  /// Whether to grant a pre-vote that Ratis has refused because it still considers the leader
  /// alive. The pre-vote is granted only if this node also suspects that the leader is down. If
  /// this node's log is more up to date than the candidate's, this node becomes a candidate itself
  /// instead.
  synchronized boolean supports(RaftServer.Division division, RequestVoteRequestProto preVote) {
    if (!doubts(division)) {
      return false;
    }
    TermIndex localLastEntry = division.getRaftLog().getLastEntryTermIndex();
    boolean isUpToDate =
        localLastEntry == null
            || localLastEntry.compareTo(TermIndex.valueOf(preVote.getCandidateLastEntry())) <= 0;
    nextElectionNanos = System.nanoTime() + (isUpToDate ? TURN_NANOS : 0);
    return isUpToDate;
  }

  /// Starts an election if it is this node's turn among the voters. Call this frequently while the
  /// leader is suspected to be down ([#doubts]).
  void poll(RaftServer.Division division) {
    if (isTurn(division)) {
      synchronized (division) {
        if (division.getInfo().isFollower()
            && division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
            && voters(division).contains(division.getId())
            && hasReplayed(division)) {
          ratis.becomeCandidate(division);
        }
      }
    }
  }

  private synchronized boolean isTurn(RaftServer.Division division) {
    if (!doubts(division)) {
      return false;
    }
    long now = System.nanoTime();
    long jitter = ThreadLocalRandom.current().nextLong(RETRY_NANOS);
    long term = division.getInfo().getCurrentTerm();
    if (term != seenTerm) { // an election is in progress
      seenTerm = term;
      nextElectionNanos = now + TURN_NANOS + 4 * jitter;
    }
    if (now - nextElectionNanos < 0) {
      return false;
    }
    nextElectionNanos = now + RETRY_NANOS + jitter;
    return true;
  }
}
