package io.relais.cluster.membership;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.storage.Command;
import io.relais.storage.State;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Releases the sessions and the exclusive subscriptions held by nodes that have stopped responding
/// or were removed. Only the leader does this.
///
/// Owner: the applier.
public final class AbsentNodes {
  private static final Logger LOG = LoggerFactory.getLogger(AbsentNodes.class);

  /// If the leader receives nothing from a node for this long, that node's clients are treated as
  /// disconnected. They may have moved to other nodes, and their wills are due.
  public static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  // limits the total length of the client IDs in one command, as IDs can be long
  private static final int ENTRY_CHARS_MAX = 1 << 20;

  private final String node;
  private final State state;
  private final ReplicatedLog log;
  // if null, the members are unknown, so no node is treated as removed
  private final @Nullable KnownMembers members;
  private final Interval checks;
  private final ArrayDeque<Command> pendingCommands = new ArrayDeque<>(); // still to be sent
  // Whether a session may belong to a node that the store does not list as started. Finding such
  // nodes reads every session, so it is done only while this is true.
  private boolean mayHaveUnknownOwners = true;

  public AbsentNodes(
      String node, State state, ReplicatedLog log, @Nullable KnownMembers members, Clock clock) {
    this.checks = new Interval(clock, CHECK_INTERVAL);
    checks.endAfter(CHECK_INTERVAL);
    this.node = node;
    this.state = state;
    this.log = log;
    this.members = members;
  }

  /// Called when the store has deleted its record of a removed node. That node may have taken over
  /// a session just before, so the session owners must be checked again.
  public void onNodeGone() {
    mayHaveUnknownOwners = true;
  }

  /// @return the commands to send now, if any
  public List<Command> poll() {
    if (!pendingCommands.isEmpty()) {
      return List.of(pendingCommands.remove());
    }
    if (!checks.tryStart()) {
      return List.of();
    }
    for (String silent : log.silent(SILENCE_MAX)) {
      List<String> clients = state.ownedBefore(silent, Long.MAX_VALUE);
      if (!clients.isEmpty()) {
        LOG.warn(
            "{} is not responding: its {} clients are treated as disconnected",
            silent,
            clients.size());
        return release(silent, state.incarnation(silent) + 1, clients);
      }
    }
    if (members != null && node.equals(log.leader())) {
      for (String known :
          mayHaveUnknownOwners ? state.nodes() : new TreeSet<>(state.startedNodes())) {
        if (!members.roster().has(known)) {
          List<String> clients = state.ownedBefore(known, Long.MAX_VALUE);
          return clients.isEmpty()
              ? List.of(new Command.NodeGone(known))
              : release(known, Long.MAX_VALUE, clients);
        }
      }
      mayHaveUnknownOwners = false;
    }
    return List.of();
  }

  /// Returns the first commands that release an absent node's sessions, and queues the rest. The
  /// first command increments the number of that node's current run (its incarnation), so that the
  /// other nodes ignore its commands if it is still alive.
  ///
  /// @param before only the sessions of runs with a lower number are released
  private List<Command> release(String absent, long before, List<String> clients) {
    long next = state.incarnation(absent) + 1;
    pendingCommands.addAll(disown(absent, before, clients));
    return List.of(new Command.NodeUp(absent, next), pendingCommands.remove());
  }

  /// Returns the commands that release the given sessions. Each command is small enough for a log
  /// entry.
  public static List<Command.Disown> disown(String owner, long before, List<String> clients) {
    List<Command.Disown> commands = new ArrayList<>();
    for (int from = 0, to = 0; from < clients.size(); from = to) {
      for (long chars = 0;
          to < clients.size() && to - from < Command.DISOWNED_MAX && chars < ENTRY_CHARS_MAX;
          to++) {
        chars += clients.get(to).length();
      }
      commands.add(new Command.Disown(owner, before, List.copyOf(clients.subList(from, to))));
    }
    return commands;
  }
}
