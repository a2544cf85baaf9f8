package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.SimulatedDisk;
import io.relais.cluster.membership.NodeRemovedException;
import io.relais.cluster.peer.Roster;
import io.relais.storage.ClusterFormats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The nodes of one simulation run, and the infrastructure that they share. Like a supervisor, it
/// starts new members and restarts nodes that have exited. An exit without a valid cause is a
/// violation.
///
/// Owner: the simulation's thread.
final class SimulatedCluster {
  private static final int TICK_MILLIS = 200;
  private static final int RESTART_MILLIS = 500;

  /// A second process with the name and the data of a running cluster node.
  ///
  /// @param disturbances the number of faults that had begun when the clone started
  ///   ([#disturbances]), or -1 if another fault was active at that time
  private record Clone(SimulatedNode node, int disturbances) {}

  final Scheduler scheduler;
  final Recorder history;
  final Links links;
  final SimulatedDns dns = new SimulatedDns();
  final SimulatedLog log;

  /// The number of faults that have begun. [#activeFaults] counts those that are still active.
  int disturbances;

  int activeFaults;

  /// Whether each node that has joined lists only itself in its configuration, like a first node
  /// whose configuration file was never updated.
  final boolean hasOutdatedLists;

  /// How far NTP has corrected the clocks of all machines.
  Duration clockCorrection = Duration.ZERO;

  /// The name of the node whose disk has log entries that the other nodes lost when they were
  /// restored from older snapshots, or null if there is no such node.
  @Nullable String diverged;

  private final List<SimulatedNode> nodes = new ArrayList<>(); // the latest run of each node
  private @Nullable Clone clone;
  private Roster roster;
  private int names;
  private int ports;

  SimulatedCluster(long seed) {
    scheduler = new Scheduler(seed);
    history = new Recorder(scheduler);
    links = new Links(scheduler);
    log = new SimulatedLog(this);
    hasOutdatedLists = scheduler.onceIn(4);
    Map<String, InetSocketAddress> founders = new TreeMap<>();
    for (int left = scheduler.onceIn(5) ? 5 : 3; left > 0; left--) {
      founders.put(newName(), newAddress());
    }
    int newest = ClusterFormats.OWN.newest();
    boolean isNew = scheduler.onceIn(2);
    int format = isNew ? newest : scheduler.random.nextInt(ClusterFormats.OWN.oldest(), newest);
    roster = new Roster(0, format, Roster.ofFounders(founders).seats());
    history.note("cluster", founders.size() + " nodes, " + log.type + ", format " + format);
    // A cluster that uses an older data format must have been created by an earlier release. So it
    // starts as an existing cluster, in which all nodes are already voters.
    if (!isNew) {
      log.setFounders(founders.keySet());
    }
    founders.forEach(
        (name, address) ->
            nodes.add(
                launch(
                    name,
                    address,
                    isNew
                        ? new SimulatedDisk()
                        : SimulatedDisk.ofMember(name, roster, log.typeName()))));
    tick();
  }

  String newName() {
    return "n" + ++names;
  }

  InetSocketAddress newAddress() {
    ports++;
    return InetSocketAddress.createUnresolved("host" + ports + ".invalid", ports);
  }

  /// Returns the newest member list of the cluster that any node has seen.
  Roster roster() {
    return roster;
  }

  void onRoster(@Nullable Roster seen) {
    if (seen == null || seen.version() <= roster.version()) {
      return;
    }
    roster = seen;
    history.note("cluster", "has the roster " + seen.encode());
    roster
        .addresses()
        .forEach(
            (name, address) -> {
              if (nodes.stream().noneMatch(node -> node.name.equals(name))) {
                nodes.add(launch(name, address, new SimulatedDisk()));
              }
            });
  }

  private SimulatedNode launch(String name, InetSocketAddress address, SimulatedDisk disk) {
    try {
      return new SimulatedNode(this, name, address, disk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void tick() {
    log.tick();
    scheduler.after(TICK_MILLIS, this::tick);
  }

  /// Returns all nodes, including dead and removed ones.
  List<SimulatedNode> nodes() {
    return nodes;
  }

  List<SimulatedNode> members() {
    return nodes.stream().filter(node -> roster.has(node.name)).toList();
  }

  /// Returns the latest run of a node.
  SimulatedNode node(String name) {
    return nodes.stream().filter(node -> node.name.equals(name)).findAny().orElseThrow();
  }

  SimulatedNode anyNode() {
    return scheduler.anyOf(nodes);
  }

  @Nullable SimulatedNode listenerAt(InetSocketAddress address) {
    for (SimulatedNode node : nodes) {
      if (!node.isDead() && node.address.equals(address)) {
        return node;
      }
    }
    return hasClone() && requireNonNull(clone).node.address.equals(address) ? clone.node : null;
  }

  /// Restarts a dead node, unless it has already been restarted or was removed from the cluster.
  ///
  /// @param address the address to listen on. A node without data uses the address in the cluster's
  ///   member list instead
  void restart(SimulatedNode dead, InetSocketAddress address) {
    Roster.Seat seat = roster.seats().get(dead.name);
    if (nodes.contains(dead) && seat != null) {
      history.note(dead.name, "starts after entry " + dead.disk.appliedIndex());
      Roster stored = dead.disk.roster();
      InetSocketAddress known =
          stored == null ? seat.address() : requireNonNull(stored.addresses().get(dead.name));
      nodes.set(
          nodes.indexOf(dead), launch(dead.name, dead.disk.hasLog() ? address : known, dead.disk));
    }
  }

  void onExit(SimulatedNode node, Exception cause) {
    String message = String.valueOf(cause.getMessage());
    history.note(node.name, "exits: " + message.split("\\. ", 2)[0]);
    if (!nodes.contains(node)) {
      requireCause(
          message.contains("is still running at")
              || cause instanceof NodeRemovedException
              || node.disk.isDamaged,
          cause);
    } else if (node.name.equals(diverged)) {
      requireCause(message.contains("do not have"), cause);
    } else {
      requireCause(
          cause instanceof NodeRemovedException
              || message.contains("fell so far behind")
              || message.contains("the cluster knows this node at")
              || message.contains("The store is damaged") && node.disk.isDamaged,
          cause);
      scheduler.after(RESTART_MILLIS, () -> restart(node, node.address));
    }
  }

  private static void requireCause(boolean hasCause, Exception exit) {
    if (!hasCause) {
      throw new IllegalStateException("A node has exited without a cause: " + exit, exit);
    }
  }

  // ---- clones

  boolean hasClone() {
    return clone != null && !clone.node.isDead();
  }

  void startClone(SimulatedNode original) {
    SimulatedNode node = launch(original.name, newAddress(), original.disk.snapshot());
    clone = new Clone(node, activeFaults == 1 ? disturbances : -1);
  }

  /// Checks that a clone (a second process with a node's name and data) does not replace the
  /// original node in the replicated log. A replacement is allowed only if another fault has made
  /// the original unreachable, because the clone then looks like the original at a new address.
  void onLogOpened(SimulatedNode node) {
    if (clone == null || clone.node != node) {
      return;
    }
    if (clone.disturbances == disturbances) {
      throw new IllegalStateException("A clone of " + node.name + " has taken its seat");
    }
    history.note(node.name, "is replaced by its clone");
    SimulatedNode original = node(node.name);
    original.kill();
    nodes.set(nodes.indexOf(original), node);
    clone = null;
  }
}
