package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.storage.Command;
import io.relais.storage.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// On the leader: takes away the sessions and exclusive filters of nodes that are silent or were
/// removed.
///
/// Owner: the applier.
final class AbsentNodes {
  private static final Logger LOG = LoggerFactory.getLogger(AbsentNodes.class);

  /// If the leader does not hear from a node for this time, the node loses its sessions. Its
  /// clients may be on other nodes, and their wills are due.
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final long LOOKS_EACH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String node;
  private final State state;
  private final ReplicatedLog log;
  private final @Nullable KnownMembers members; // null: nobody is ever removed
  private long lookedNanos = System.nanoTime();

  AbsentNodes(String node, State state, ReplicatedLog log, @Nullable KnownMembers members) {
    this.node = node;
    this.state = state;
    this.log = log;
    this.members = members;
  }

  /// @return the commands to send now, if any
  List<Command> look() {
    if (System.nanoTime() - lookedNanos < LOOKS_EACH_NANOS) {
      return List.of();
    }
    lookedNanos = System.nanoTime();
    for (String silent : log.silent(SILENCE_MAX)) {
      List<String> clients = state.ownedBefore(silent, Long.MAX_VALUE);
      if (!clients.isEmpty()) {
        LOG.warn("{} is silent: its {} clients are taken for gone", silent, clients.size());
        return release(silent, clients);
      }
    }
    if (members != null && node.equals(log.leader())) {
      for (String known : state.startedNodes()) {
        if (!members.roster().has(known)) {
          List<String> clients = state.ownedBefore(known, Long.MAX_VALUE);
          return clients.isEmpty() ? List.of(new Command.NodeGone(known)) : release(known, clients);
        }
      }
    }
    return List.of();
  }

  /// First gives the node a new incarnation. So if it is still alive, the others ignore what it
  /// sends.
  private List<Command> release(String absent, List<String> clients) {
    long next = state.incarnation(absent) + 1;
    int some = Math.min(clients.size(), Command.DISOWNED_MAX);
    return List.of(
        new Command.NodeUp(absent, next),
        new Command.Disown(absent, next, List.copyOf(clients.subList(0, some))));
  }
}
