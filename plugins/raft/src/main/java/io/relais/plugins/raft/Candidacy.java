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

/// Starts an election as soon as the leader cannot be reached. Ratis would wait for one to two
/// timeouts. It begins with a pre-vote, which passes only if a majority doubts the leader. So a
/// single node that is wrong disturbs nobody.
///
/// Owner: its monitor, which is never held while calling Ratis to stand.
final class Candidacy {
  private static final long DOUBT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long BETWEEN_DOUBTS_NANOS = Duration.ofSeconds(10).toNanos();

  /// The voters begin one after the other, so that they do not split the vote.
  private static final long TURN_NANOS = Duration.ofMillis(400).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(60).toNanos();

  private final RatisInternals ratis;
  private @Nullable RaftPeerId doubted;
  private long doubtedTerm = -1;
  private long sinceNanos;
  private long seenTerm;
  private long standsAtNanos;

  Candidacy(RatisInternals ratis) {
    this.ratis = ratis;
  }

  /// A node that has entries to apply could not serve as the leader before it has done so.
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
    standsAtNanos = now + before * TURN_NANOS;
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

  /// Whether to grant a pre-vote that Ratis has refused, because it still counts on the leader. If
  /// this node has the longer log, it stands itself.
  synchronized boolean supports(RaftServer.Division division, RequestVoteRequestProto preVote) {
    if (!doubts(division)) {
      return false;
    }
    TermIndex localLastEntry = division.getRaftLog().getLastEntryTermIndex();
    boolean isUpToDate =
        localLastEntry == null
            || localLastEntry.compareTo(TermIndex.valueOf(preVote.getCandidateLastEntry())) <= 0;
    standsAtNanos = System.nanoTime() + (isUpToDate ? TURN_NANOS : 0);
    return isUpToDate;
  }

  /// Call this often while it [#doubts].
  void poll(RaftServer.Division division) {
    if (isTurn(division)) {
      synchronized (division) {
        if (division.getInfo().isFollower()
            && division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
            && voters(division).contains(division.getId())
            && hasReplayed(division)) {
          ratis.stand(division);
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
    if (term != seenTerm) { // an election is under way
      seenTerm = term;
      standsAtNanos = now + TURN_NANOS + 4 * jitter;
    }
    if (now - standsAtNanos < 0) {
      return false;
    }
    standsAtNanos = now + RETRY_NANOS + jitter;
    return true;
  }
}
