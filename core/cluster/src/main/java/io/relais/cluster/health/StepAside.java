package io.relais.cluster.health;

import io.relais.cluster.membership.LeaderRequest;
import io.relais.runtime.Clock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a node with a nearly full disk pause log replication and voting, so that the other nodes
/// can accept messages again. To the other nodes it then looks like a node that is down: it remains
/// a cluster member, and catches up when it returns.
///
/// Disks tend to fill up at the same time. So a node pauses only with the leader's consent, and
/// returns when the other voters with free space no longer form a majority. Messages are then
/// refused, but subscribers can still drain their queues.
///
/// Owner: the thread of the [HealthMonitor]. Any thread may call [#isAside] and [#refusesClients].
public final class StepAside {
  private static final Logger LOG = LoggerFactory.getLogger(StepAside.class);

  /// How long the node waits between disconnecting its clients and pausing log replication, so that
  /// the last commands of those clients can complete.
  static final Duration LEAVING = Duration.ofSeconds(1);

  /// How long the other voters with free disk space may lack a majority before this node resumes
  /// log replication despite its full disk. This is longer than an election takes.
  static final Duration GRACE = Duration.ofSeconds(3);

  /// The actions with which a node whose disk is full stops serving clients and pauses log
  /// replication.
  public interface Node {
    /// Hands over the leadership, and sends the clients to other nodes.
    void handOver();

    /// Cuts or restores the connections that carry the log, see [PeerView#pauseLog].
    void pauseLog(boolean isPaused);
  }

  private enum Phase {
    VOTING,
    LEAVING,
    ASIDE,
    /// The node votes, but accepts no clients until it has caught up, so that it does not slow down
    /// publishers.
    RETURNING
  }

  private final Node node;
  private final LeaderRequest consent;
  private final Clock clock;
  private volatile Phase phase = Phase.VOTING;
  private long leftNanos;
  // the log index that the node must reach after it resumes replication; negative if not yet known
  private long target;
  private long sparedNanos; // when the other voters with free space last had a majority

  public StepAside(Node node, LeaderRequest consent, Clock clock) {
    this.node = node;
    this.consent = consent;
    this.clock = clock;
  }

  public boolean isAside() {
    return phase == Phase.ASIDE;
  }

  public boolean refusesClients() {
    return phase != Phase.VOTING;
  }

  /// @param isSpared whether the cluster can do without this node, see `Majority.hasRoomWithout`
  /// @param applied the index of the last entry that this node has applied
  /// @param newest the index of the cluster's newest entry, or a negative value while this node
  ///   knows no leader
  public void step(boolean isDiskFull, boolean isSpared, long applied, long newest) {
    long now = clock.nanos();
    if (isSpared) {
      sparedNanos = now;
    }
    if (phase == Phase.RETURNING) {
      catchUp(applied, newest);
    }
    if (phase == Phase.VOTING || phase == Phase.RETURNING) {
      if (!isDiskFull || !isSpared) {
        consent.reset();
      } else if (consent.isGranted()) {
        leave();
      }
    } else if (!isDiskFull) {
      LOG.info("The disk has room again, so this node catches up with the others");
      resume();
    } else if (now - sparedNanos > GRACE.toNanos()) {
      LOG.warn(
          "The other nodes with free disk space do not form a majority, so this node votes despite its full disk");
      resume();
    } else if (phase == Phase.LEAVING && now - leftNanos >= LEAVING.toNanos()) {
      node.pauseLog(true);
      phase = Phase.ASIDE;
    }
  }

  /// Ends the `RETURNING` phase once the node has applied the entry that was the cluster's newest
  /// when the node began to catch up. This target stays fixed, because a busy cluster is always a
  /// little ahead.
  private void catchUp(long applied, long newest) {
    if (target < 0) {
      target = newest;
    }
    if (target >= 0 && applied >= target) {
      phase = Phase.VOTING;
    }
  }

  private void leave() {
    LOG.warn("The disk is nearly full, so this node steps aside until it has room again");
    phase = Phase.LEAVING;
    node.handOver();
    leftNanos = clock.nanos();
    sparedNanos = leftNanos;
  }

  private void resume() {
    phase = Phase.RETURNING;
    target = -1;
    consent.reset();
    node.pauseLog(false);
  }
}
