package io.relais.plugins.raft;

import io.relais.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a stalled disk. A node with a stalled disk still sends heartbeats, so as the leader, it
/// would block the cluster indefinitely. This class then asks a follower to take over, if the
/// followers form a majority without this node and their disks work.
///
/// Owner: the thread that watches the log. It takes no Ratis lock, because the lock's holder may be
/// waiting for the disk. Any thread may call [#onSync] and [#waited].
final class DiskWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
  private static final Duration WRITE_MAX = Duration.ofSeconds(2);
  private static final Duration APPLY_MAX = Duration.ofSeconds(5);
  private static final Duration REMEMBERED = Duration.ofSeconds(5);

  /// Measures how long a Raft log index, such as the last synced or applied index, has been stuck
  /// below its target.
  private static final class Standstill {
    private long index;
    private long sinceNanos;

    Duration poll(long at, long target, long nowNanos) {
      if (at != index || target <= at || sinceNanos == 0) {
        index = at;
        sinceNanos = nowNanos;
      }
      return Duration.ofNanos(nowNanos - sinceNanos);
    }
  }

  private final Followers followers;
  private final Standstill written = new Standstill();
  private final Standstill writtenByOthers = new Standstill();
  private final Standstill applied = new Standstill();
  private volatile long syncing = -1;
  private volatile Duration waited = Duration.ZERO;
  private long waitedAtNanos;
  private long lastHandOverNanos = System.nanoTime() - WRITE_MAX.toNanos();

  DiskWatch(Followers followers) {
    this.followers = followers;
  }

  /// Called when the log starts to sync its entries up to the given index.
  void onSync(long index) {
    syncing = index;
  }

  /// Returns the longest wait for the disk in the last few seconds.
  Duration waited() {
    return waited;
  }

  void poll(RaftServer.Division division) {
    long now = System.nanoTime();
    long synced = division.getRaftLog().getFlushIndex();
    Duration wait = written.poll(synced, syncing, now);
    if (wait.compareTo(waited) >= 0 || now - waitedAtNanos > REMEMBERED.toNanos()) {
      waited = wait;
      waitedAtNanos = now;
    }
    List<FollowerInfo> best = division.getInfo().isLeader() ? bestMajority(division) : List.of();
    long ofOthers = best.isEmpty() ? -1 : best.getLast().getMatchIndex();
    long committed = Math.min(ofOthers, division.getRaftLog().getLastCommittedIndex());
    Duration unwritten = writtenByOthers.poll(synced, ofOthers, now);
    Duration unapplied = applied.poll(division.getInfo().getLastAppliedIndex(), committed, now);
    if ((unwritten.compareTo(WRITE_MAX) > 0 || unapplied.compareTo(APPLY_MAX) > 0)
        && now - lastHandOverNanos > WRITE_MAX.toNanos()) {
      lastHandOverNanos = now;
      Threads.light().name("relais-hand-over").start(() -> handOver(division, best.getFirst()));
    }
  }

  /// Returns the most up-to-date followers, as many as are needed for a majority, or an empty list
  /// if too few are responsive.
  private List<FollowerInfo> bestMajority(RaftServer.Division division) {
    var voters = division.getRaftConf().getCurrentPeers();
    int majority = voters.size() / 2 + 1;
    // holds a copy of the follower's match index, which can change during the sort
    record Match(FollowerInfo follower, long index) {}
    List<FollowerInfo> best =
        followers.all().stream()
            .filter(
                follower ->
                    voters.stream().anyMatch(voter -> voter.getId().equals(follower.getId())))
            .filter(
                follower ->
                    follower.getLastRpcResponseTime().elapsedTimeMs() < WRITE_MAX.toMillis())
            .map(follower -> new Match(follower, follower.getMatchIndex()))
            .sorted(Comparator.comparingLong(Match::index).reversed())
            .limit(majority)
            .map(Match::follower)
            .toList();
    return best.size() < majority ? List.of() : best;
  }

  private static void handOver(RaftServer.Division division, FollowerInfo to) {
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setLeaderLastEntry(
                TermIndex.valueOf(division.getInfo().getCurrentTerm(), to.getMatchIndex())
                    .toProto());
    request
        .getServerRequestBuilder()
        .setRequestorId(division.getId().toByteString())
        .setReplyId(to.getId().toByteString())
        .getRaftGroupIdBuilder()
        .setId(division.getMemberId().getGroupId().toByteString());
    try {
      division.getRaftServer().getServerRpc().startLeaderElection(request.build());
      // Log only after the request, because the log output may go to the stalled disk.
      LOG.warn(
          "The disk of this node is stalled or very slow, so {} was asked to become the leader",
          to.getId());
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "The disk of this node is stalled, and {} cannot take over: {}",
          to.getId(),
          e.toString());
    }
  }
}
