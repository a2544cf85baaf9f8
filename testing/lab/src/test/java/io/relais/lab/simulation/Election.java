package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A model of who leads a Raft log: a voter that is connected to a majority. It keeps its office
/// for as long as that is so.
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
    long now = cluster.scheduler.millis();
    if (leader() == null) {
      SimulatedNode candidate = cluster.anyNode();
      leader = null;
      if (!hasMajority(candidate)) {
        return;
      }
      leader = candidate;
      term++;
      electedMillis = now;
      cluster.history.note(candidate.name, "leads");
    }
    String name = requireNonNull(leader).name;
    for (SimulatedNode node : cluster.nodes()) {
      if (follows(node, name)) {
        contacts.put(node.name, new Contact(name, term, now));
      }
    }
  }

  /// The node that can commit entries now.
  @Nullable String leader() {
    return leader != null && hasMajority(leader) ? leader.name : null;
  }

  private boolean hasMajority(SimulatedNode candidate) {
    int margin = 0;
    for (SimulatedNode node : cluster.nodes()) {
      if (cluster.roster().votes(node.name)) {
        margin += follows(node, candidate.name) ? 1 : -1;
      }
    }
    return margin > 0 && candidate.isRunning() && cluster.roster().votes(candidate.name);
  }

  private boolean follows(SimulatedNode node, String leading) {
    return node.isRunning()
        && cluster.roster().has(node.name)
        && cluster.links.connects(node.name, leading);
  }

  /// This may be a former leader.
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

  Set<String> silent(String asking, Duration since) {
    Set<String> silent = new TreeSet<>();
    if (asking.equals(leader())) {
      for (String member : cluster.roster().names()) {
        Contact last = contacts.get(member);
        long heardMillis = Math.max(electedMillis, last == null ? 0 : last.millis);
        if (cluster.scheduler.millis() - heardMillis >= since.toMillis()) {
          silent.add(member);
        }
      }
    }
    return silent;
  }
}
