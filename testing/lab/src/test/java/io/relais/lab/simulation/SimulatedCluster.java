package io.relais.lab.simulation;

import io.relais.cluster.SteppedStore;
import io.relais.cluster.peer.Roster;
import io.relais.storage.ClusterFormats;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The nodes of one history, with all that they share. It starts new members, stops removed ones,
/// and passes rosters between nodes that reach each other.
///
/// Owner: the simulation's thread.
final class SimulatedCluster {
  private static final int TICK_MILLIS = 200;
  private static final int FAREWELL_MILLIS = 1_000;

  final Scheduler scheduler;
  final Recorder history;
  final Links links;
  final SimulatedLog log;
  private final List<SimulatedNode> nodes = new ArrayList<>(); // the last run of each
  private Roster roster;
  private int names;

  SimulatedCluster(long seed) {
    scheduler = new Scheduler(seed);
    history = new Recorder(scheduler);
    links = new Links(scheduler);
    log = new SimulatedLog(this);
    Map<String, InetSocketAddress> founders = new TreeMap<>();
    for (int left = scheduler.onceIn(5) ? 5 : 3; left > 0; left--) {
      founders.put(newName(), newAddress());
    }
    int newest = ClusterFormats.OWN.newest();
    roster =
        Roster.ofFounders(founders)
            .withFormat(
                scheduler.onceIn(2)
                    ? newest
                    : scheduler.random.nextInt(ClusterFormats.OWN.oldest(), newest));
    history.note(
        "cluster", founders.size() + " nodes, " + log.type + ", format " + roster.format());
    startNewMembers();
    tick();
  }

  String newName() {
    return "n" + ++names;
  }

  InetSocketAddress newAddress() {
    return InetSocketAddress.createUnresolved("node.invalid", scheduler.random.nextInt(1, 65_536));
  }

  /// The newest one that any node has seen.
  Roster roster() {
    return roster;
  }

  void onRoster(Roster seen) {
    if (seen.version() > roster.version()) {
      roster = seen;
      history.note("cluster", "has the roster " + seen.encode());
      startNewMembers();
    }
  }

  private void startNewMembers() {
    roster
        .addresses()
        .forEach(
            (name, address) -> {
              if (nodes.stream().noneMatch(node -> node.name.equals(name))) {
                nodes.add(
                    new SimulatedNode(this, name, address, new SteppedStore.Disk(name, roster)));
              }
            });
  }

  private void tick() {
    for (SimulatedNode node : nodes) {
      SimulatedNode other = anyNode();
      if (node.isRunning() && other.isRunning() && links.connects(node.name, other.name)) {
        node.applier.learn(other.disk.roster());
      }
      if (node.disk.isRemoved()) {
        node.after(FAREWELL_MILLIS, node::kill);
      }
    }
    log.tick();
    scheduler.after(TICK_MILLIS, this::tick);
  }

  /// With those that are dead or removed.
  List<SimulatedNode> nodes() {
    return nodes;
  }

  List<SimulatedNode> members() {
    return nodes.stream().filter(node -> roster.has(node.name)).toList();
  }

  SimulatedNode anyNode() {
    return scheduler.anyOf(nodes);
  }

  /// Starts a dead node again, unless that has happened already or it was removed.
  void restart(SimulatedNode dead, InetSocketAddress address, SteppedStore.Disk disk) {
    if (nodes.contains(dead) && roster.has(dead.name)) {
      history.note(dead.name, "starts after entry " + disk.appliedIndex());
      nodes.set(nodes.indexOf(dead), new SimulatedNode(this, dead.name, address, disk));
    }
  }
}
