package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A model of Raft leader election. The leader is a voter that is connected to a majority, and it
/// remains the leader for as long as it stays connected.
///
/// Owner: the simulation's thread.
final class Election {
  private static final int TIMEOUT_MILLIS = 1_000;

  private record Contact(String leader, long term, long millis) {}

  private final SimulatedCluster cluster;
  private final Map<String, Contact> contacts = new TreeMap<>();
  private @Nullable SimulatedNode leader;
  private long term;
  private long electedMillis;

  Election(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void tick() {
    if (leader() == null) {
      leader = null;
      if (!elect(cluster.anyNode())) {
        return;
      }
    }
    SimulatedNode leading = requireNonNull(leader);
    for (SimulatedNode node : cluster.nodes()) {
      if (follows(node, leading)) {
        contacts.put(node.name, new Contact(leading.name, term, cluster.scheduler.millis()));
      }
    }
  }

  /// @return false if the candidate has no majority
  boolean elect(SimulatedNode candidate) {
    if (!hasMajority(candidate)) {
      return false;
    }
    leader = candidate;
    term++;
    electedMillis = cluster.scheduler.millis();
    cluster.history.note(candidate.name, "leads");
    tick();
    return true;
  }

  long term() {
    return term;
  }

  /// Returns the node that can commit entries now, or null if there is none.
  @Nullable String leader() {
    return leader != null && hasMajority(leader) ? leader.name : null;
  }

  private boolean hasMajority(SimulatedNode candidate) {
    return hasMajority(candidate, cluster.log.voters());
  }

  boolean hasMajority(SimulatedNode candidate, Set<String> voters) {
    int votes = 0;
    for (SimulatedNode node : cluster.nodes()) {
      if (voters.contains(node.name) && follows(node, candidate)) {
        votes++;
      }
    }
    return 2 * votes > voters.size()
        && voters.contains(candidate.name)
        && follows(candidate, candidate);
  }

  boolean follows(SimulatedNode node, SimulatedNode leading) {
    return node.isRunning()
        && cluster.log.isSentTo(node)
        && leading.peers().carriesLogTo(node)
        && cluster.links.connects(node.name, leading.name);
  }

  /// Forgets a node's last contact with a leader, because a newly opened log knows no leader.
  void forget(String node) {
    contacts.remove(node);
  }

  /// Returns the leader that `node` has seen recently, which may be a former leader, or null if it
  /// has seen none.
  @Nullable String leaderSeenBy(String node) {
    Contact last = contacts.get(node);
    return last != null && cluster.scheduler.millis() - last.millis < TIMEOUT_MILLIS
        ? last.leader
        : null;
  }

  long termSeenBy(String node) {
    Contact last = contacts.get(node);
    return last == null ? 0 : last.term;
  }

  Set<String> silent(String requester, Duration since) {
    Set<String> silent = new TreeSet<>();
    if (requester.equals(leader())) {
      for (String member : cluster.log.members()) {
        Contact last = contacts.get(member);
        long lastContactMillis = Math.max(electedMillis, last == null ? 0 : last.millis);
        if (cluster.scheduler.millis() - lastContactMillis >= since.toMillis()) {
          silent.add(member);
        }
      }
    }
    return silent;
  }
}
