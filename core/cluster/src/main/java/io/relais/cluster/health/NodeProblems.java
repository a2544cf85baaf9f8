package io.relais.cluster.health;

import io.relais.cluster.health.NodeProblem.Kind;
import io.relais.cluster.peer.AddressClaims;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the problems of the cluster's nodes from the status that each node reports
/// ([Presence]). An unhealthy node often stops, so its problem is remembered until the node is seen
/// without the problem, or is removed.
///
/// Owner: the thread of the [HealthMonitor]. Any thread may call [#all].
public final class NodeProblems {
  /// How long a problem is still shown after it has ended. Operators must notice even brief
  /// problems: a repair can finish in seconds, and a duplicate of a running node stops immediately.
  public static final Duration SHOWN_AFTERWARDS = Duration.ofMinutes(10);

  /// How long a disk must be full before it is reported. This is longer than a node with a full
  /// disk needs to pause its log replication (see [StepAside]).
  static final Duration FULL_FOR = Duration.ofSeconds(4);

  static final int SLOW_DISK_MILLIS = 200;

  /// How long a disk must be slow before it is reported. A node includes a slow sync in its status
  /// for half this time, so a single slow sync is not reported as a problem.
  static final Duration SLOW_DISK_FOR = Duration.ofSeconds(10);

  private final Clock clock;
  private final Set<String> damaged = new TreeSet<>();
  private final Set<String> diverged = new TreeSet<>();
  private final Map<String, Long> slowSinceNanos = new TreeMap<>();
  private final Map<String, Long> fullSinceNanos = new TreeMap<>();
  private volatile List<NodeProblem> all = List.of();

  public NodeProblems(Clock clock) {
    this.clock = clock;
  }

  public List<NodeProblem> all() {
    return all;
  }

  /// Updates the list of problems.
  ///
  /// @param nodes the reachable nodes, including this one
  /// @param clones the processes that were refused because they use the identity of a running node,
  ///   keyed by node name
  public void update(Presence self, List<Presence> nodes, Map<String, AddressClaims.Clone> clones) {
    long now = clock.nanos();
    List<NodeProblem> found = new ArrayList<>();
    for (Presence node : nodes) {
      observeData(node, self, found);
      observeDisk(node, self, now, found);
    }
    List<String> names = nodes.stream().map(Presence::node).toList();
    slowSinceNanos.keySet().retainAll(names);
    fullSinceNanos.keySet().retainAll(names);
    damaged.retainAll(self.roster().names());
    diverged.retainAll(self.roster().names());
    for (String node : damaged) {
      add(
          found,
          Kind.DAMAGED,
          node,
          "the data of %s is damaged; " + NodeProblem.repairAdvice(self.roster().voters().size()));
    }
    for (String node : diverged) {
      add(
          found,
          Kind.DIVERGED,
          node,
          "%s has applied entries that this node does not have, which can happen after restoring"
              + " snapshots taken at different times; it stops and keeps its data, and its log explains the options");
    }
    clones.forEach(
        (node, clone) -> {
          Roster.Seat seat = self.roster().seats().get(node);
          boolean isMemberNow =
              seat != null && Roster.written(seat.address()).equals(clone.address());
          if (!isMemberNow && now - clone.refusedNanos() <= SHOWN_AFTERWARDS.toNanos()) {
            found.add(
                new NodeProblem(
                    Kind.CLONED,
                    node,
                    "a copy of %s has started at %s, and was rejected because the real node is still running; delete the copy's data directory"
                        .formatted(node, clone.address())));
          }
        });
    all = List.copyOf(found);
  }

  private void observeData(Presence node, Presence self, List<NodeProblem> found) {
    String name = node.node();
    if (node.health().isDamaged()) {
      damaged.add(name);
    } else if (node.health().wasRepaired()) {
      damaged.remove(name);
      add(
          found,
          Kind.DAMAGED,
          name,
          "the data of %s was damaged, and has been replaced by an intact copy; check its disk and memory");
    } else if (node.isServing()) {
      damaged.remove(name);
    }
    if (node.health().contradicts(self.health())) {
      if (self.hasLeader()) {
        diverged.add(name);
      }
    } else if (node.isServing()) {
      diverged.remove(name);
    }
  }

  private void observeDisk(Presence node, Presence self, long now, List<NodeProblem> found) {
    String name = node.node();
    if (node.health().hasSteppedAside()) {
      add(
          found,
          Kind.STEPPED_ASIDE,
          name,
          "%s has stepped aside because its disk is nearly full, so the cluster has one copy fewer; free"
              + " up space there, and the node catches up automatically");
    }
    if (!node.isDiskFull() || name.equals(self.node())) {
      fullSinceNanos.remove(name);
    } else if (now - fullSinceNanos.computeIfAbsent(name, unused -> now) >= FULL_FOR.toNanos()) {
      add(
          found,
          Kind.FULL,
          name,
          "the disk of another node is nearly full, so Relais refuses messages that it has to store;"
              + " free up space on %s");
    }
    int waitMillis = node.health().diskWaitMillis();
    if (waitMillis < SLOW_DISK_MILLIS || waitMillis <= 2 * self.health().diskWaitMillis()) {
      slowSinceNanos.remove(name);
    } else if (now - slowSinceNanos.computeIfAbsent(name, unused -> now)
        >= SLOW_DISK_FOR.toNanos()) {
      found.add(
          new NodeProblem(
              Kind.SLOW,
              name,
              "%s is slowing down the other nodes, because its disk takes at least %d ms to sync; drain it, and check its disk"
                  .formatted(name, waitMillis)));
    }
  }

  /// @param message the message, with `%s` as a placeholder for the node's name
  private static void add(List<NodeProblem> found, Kind kind, String node, String message) {
    found.add(new NodeProblem(kind, node, message.replace("%s", node)));
  }
}
