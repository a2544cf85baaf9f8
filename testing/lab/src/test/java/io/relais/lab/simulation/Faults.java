package io.relais.lab.simulation;

import io.relais.cluster.ClusterControl;
import io.relais.cluster.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Injects faults and administrative changes into the simulated cluster. Any of them can overlap.
///
/// Owner: the simulation's thread.
final class Faults {
  enum Fault {
    KILL,
    KILL_TWO,
    KILL_ALL,
    KILL_STARTING,
    LOST_DATA,
    MOVE,
    PAUSE,
    PARTITION,
    PARTIAL_PARTITION,
    ONE_WAY,
    LOG_OUTAGE,
    CLOCK_JUMP,
    ADD_NODE,
    REMOVE_NODE,
    FINALIZE,
    DRAIN,
    TRANSFER,
    SHORT_LOG,
    DAMAGE,
    OLD_SNAPSHOT,
    CLONE,
    FULL_DISK,
    ALL_DISKS_FULL,
    DNS_OUTAGE
  }

  private static final int AFTERMATH_MILLIS = 15_000;

  private interface Operation {
    void run(ClusterControl control) throws ClusterControl.Refused;
  }

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final boolean isAlone;
  // Set when the removal of a node begins, and never reset. From then on, no fault removes another
  // node, or erases or damages a node's data.
  private boolean isRemoving;

  /// @param isAlone whether each fault must occur alone, without triggering a second fault
  Faults(SimulatedCluster cluster, boolean isAlone) {
    this.isAlone = isAlone;
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
  }

  /// Schedules a random set of faults.
  ///
  /// @return the milliseconds after which all faults have ended
  long schedule() {
    long endMillis = 0;
    for (int left = scheduler.random.nextInt(1, 7); left > 0; left--) {
      int startMillis = scheduler.random.nextInt(8_000);
      // After 10 s, the nodes consider an unreachable peer dead.
      int durationMillis =
          scheduler.onceIn(3)
              ? scheduler.random.nextInt(9_000, 16_000)
              : scheduler.random.nextInt(5_000);
      scheduler.after(
          startMillis, () -> begin(scheduler.anyOf(List.of(Fault.values())), durationMillis));
      endMillis = Math.max(endMillis, startMillis + durationMillis);
    }
    return endMillis;
  }

  /// @return the name of the victim, if the fault has one
  String begin(Fault fault, int durationMillis) {
    List<SimulatedNode> victims = new ArrayList<>(cluster.members());
    Collections.shuffle(victims, scheduler.random);
    cluster.history.note(
        "fault", fault + " for " + durationMillis + " ms, victims first: " + names(victims));
    cluster.disturbances++;
    cluster.activeFaults++;
    Runnable end = inject(fault, victims, durationMillis);
    scheduler.after(
        durationMillis,
        () -> {
          end.run();
          // Count the fault as active for a while longer, because its effects, such as a restart or
          // a repair, outlast it.
          scheduler.after(AFTERMATH_MILLIS, () -> cluster.activeFaults--);
        });
    return victims.getFirst().name;
  }

  /// @return an action that ends the fault
  private Runnable inject(Fault fault, List<SimulatedNode> victims, int durationMillis) {
    SimulatedNode victim = victims.getFirst();
    List<String> hosts = new ArrayList<>(names(victims));
    hosts.add(Links.SERVER);
    int minority = victims.size() / 2;
    return switch (fault) {
      case KILL -> kill(List.of(victim));
      case KILL_TWO -> kill(victims.subList(0, 2));
      case KILL_ALL -> kill(victims);
      case KILL_STARTING -> killTwice(victim, durationMillis);
      case LOST_DATA -> loseData(victim);
      case MOVE -> move(victim);
      case PAUSE -> {
        victim.pause();
        yield victim::resume;
      }
      case PARTITION -> separate(hosts.subList(0, minority), hosts.subList(minority, hosts.size()));
      case PARTIAL_PARTITION -> separate(hosts.subList(0, 1), hosts.subList(1, 2));
      case ONE_WAY ->
          cluster.links.cut(
              scheduler.onceIn(2)
                  ? directions(hosts, List.of(victim.name))
                  : directions(List.of(victim.name), hosts));
      case LOG_OUTAGE ->
          separate(
              cluster.log.type == SimulatedLog.Type.RAFT ? hosts : List.of(Links.SERVER), hosts);
      case CLOCK_JUMP ->
          // always the same node, so that most clocks stay correct
          jump(cluster.nodes().getFirst().clock);
      case ADD_NODE ->
          operate(
              control -> control.add(cluster.newName(), cluster.newAddress(), scheduler.onceIn(2)));
      case REMOVE_NODE -> remove(victim);
      case FINALIZE -> operate(ClusterControl::finalizeUpgrade);
      case DRAIN -> drain(victim.name);
      case TRANSFER -> operate(control -> control.transfer(null));
      case SHORT_LOG -> shortenLog();
      case DAMAGE -> damage(victim, victims.get(1));
      case OLD_SNAPSHOT -> restoreLater(victim);
      case CLONE -> startClone(victim);
      case FULL_DISK -> fill(List.of(victim));
      case ALL_DISKS_FULL -> fill(victims);
      case DNS_OUTAGE -> cluster.dns.fail(scheduler.onceIn(2));
    };
  }

  /// Whether the cluster can recover without an operator if a node loses its data or is removed.
  private boolean canSpare(SimulatedNode victim) {
    Set<String> voters = cluster.log.voters();
    List<SimulatedNode> others =
        cluster.members().stream()
            .filter(node -> node != victim && voters.contains(node.name))
            .toList();
    return !isRemoving
        && others.stream().anyMatch(node -> node.disk.hasGoodData())
        && 2 * others.stream().filter(node -> node.disk.hasLog()).count() > voters.size();
  }

  private Runnable loseData(SimulatedNode victim) {
    if (!canSpare(victim)) {
      return Faults::nothing;
    }
    Runnable restart = kill(List.of(victim));
    victim.disk.erase();
    return restart;
  }

  private Runnable move(SimulatedNode victim) {
    // Skip the change of address in two cases. First, while a second process runs with a node's
    // name and data, because that process could not be told apart from a node that has moved.
    // Second, if the node lists in the configurations are outdated, because nodes that have moved
    // could then not find each other.
    if (cluster.hasClone() || cluster.hasOutdatedLists) {
      return Faults::nothing;
    }
    victim.kill();
    return () -> cluster.restart(victim, cluster.newAddress());
  }

  private Runnable shortenLog() {
    cluster.log.shorten();
    scheduler.after(500, cluster.log::shorten);
    return Faults::nothing;
  }

  /// Damages the victim's data. In half of the cases, `other` also loses its data, so that `other`
  /// needs a copy of the data while the victim's copy is damaged.
  private Runnable damage(SimulatedNode victim, SimulatedNode other) {
    if (!canSpare(victim) || !victim.disk.hasGoodData()) {
      return Faults::nothing;
    }
    shortenLog();
    victim.disk.isDamaged = true;
    return !isAlone && scheduler.onceIn(2) ? loseData(other) : Faults::nothing;
  }

  private Runnable restoreLater(SimulatedNode victim) {
    if (!victim.disk.hasGoodData()) {
      return Faults::nothing;
    }
    SimulatedDisk snapshot = victim.disk.snapshot();
    return () -> {
      SimulatedNode current = cluster.node(victim.name);
      current.kill();
      current.disk.restore(snapshot);
      cluster.restart(current, current.address);
    };
  }

  private Runnable startClone(SimulatedNode victim) {
    if (victim.isServing() && !cluster.hasClone()) {
      cluster.startClone(victim);
    }
    return Faults::nothing;
  }

  private Runnable fill(List<SimulatedNode> victims) {
    victims.forEach(node -> node.disk.isFull = true);
    return () -> victims.forEach(node -> node.disk.isFull = false);
  }

  private Runnable remove(SimulatedNode victim) {
    if (cluster.roster().voters().size() <= 2 || !canSpare(victim)) {
      return Faults::nothing;
    }
    isRemoving = true;
    operate(control -> control.remove(victim.name, Faults::nothing));
    // If the removal has failed, let the node accept clients again.
    return () -> resume(victim.name);
  }

  private Runnable drain(String name) {
    operate(control -> control.drain(name));
    return () -> resume(name);
  }

  private void resume(String name) {
    SimulatedNode node = cluster.node(name);
    node.after(
        AFTERMATH_MILLIS,
        () -> {
          if (node.applier.hasJoined()) {
            request(node, control -> control.resume(name));
          }
        });
  }

  private static void nothing() {}

  private static List<String> names(List<SimulatedNode> nodes) {
    return nodes.stream().map(node -> node.name).toList();
  }

  private Runnable kill(List<SimulatedNode> victims) {
    victims.forEach(SimulatedNode::kill);
    return () -> victims.forEach(dead -> cluster.restart(dead, dead.address));
  }

  private Runnable killTwice(SimulatedNode victim, int durationMillis) {
    int index = cluster.nodes().indexOf(victim);
    scheduler.after(
        Math.max(0, durationMillis - 3 * cluster.links.latencyMillis()), kill(List.of(victim)));
    return () -> kill(List.of(cluster.nodes().get(index))).run();
  }

  private Runnable separate(List<String> side, List<String> others) {
    List<Links.Direction> both = directions(side, others);
    both.addAll(directions(others, side));
    return cluster.links.cut(both);
  }

  private static List<Links.Direction> directions(List<String> senders, List<String> receivers) {
    List<Links.Direction> all = new ArrayList<>();
    senders.forEach(from -> receivers.forEach(to -> all.add(new Links.Direction(from, to))));
    return all;
  }

  private Runnable jump(NodeClock clock) {
    Duration ahead = Duration.ofDays(scheduler.anyOf(List.of(-1, 1)));
    clock.jump(ahead);
    return () -> clock.jump(ahead.negated());
  }

  /// Sends an operator's request to a random node, without retrying. Another fault can prevent or
  /// delay the change.
  private Runnable operate(Operation operation) {
    SimulatedNode target = cluster.anyNode();
    if (target.isServing()) {
      target.after(0, () -> request(target, operation));
    }
    return Faults::nothing;
  }

  private void request(SimulatedNode target, Operation operation) {
    try {
      operation.run(target.applier.control());
    } catch (ClusterControl.Refused e) {
      cluster.history.note(target.name, "refuses: " + e.getMessage());
    }
  }
}
