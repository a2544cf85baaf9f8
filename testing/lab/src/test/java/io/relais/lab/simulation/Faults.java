package io.relais.lab.simulation;

import io.relais.cluster.SteppedStore;
import io.relais.cluster.peer.Roster;
import io.relais.storage.ClusterFormats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;

/// Causes faults and changes of the cluster. Any of them can overlap.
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
    FINALIZE
  }

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;

  Faults(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
  }

  /// @return the milliseconds after which all faults have ended
  long schedule() {
    long endMillis = 0;
    for (int left = scheduler.random.nextInt(1, 7); left > 0; left--) {
      int startMillis = scheduler.random.nextInt(8_000);
      // After 10 s, the nodes give each other up.
      int durationMillis =
          scheduler.onceIn(3)
              ? scheduler.random.nextInt(9_000, 16_000)
              : scheduler.random.nextInt(5_000);
      scheduler.after(startMillis, () -> begin(durationMillis));
      endMillis = Math.max(endMillis, startMillis + durationMillis);
    }
    return endMillis;
  }

  private void begin(int durationMillis) {
    Fault fault = scheduler.anyOf(List.of(Fault.values()));
    List<SimulatedNode> victims = new ArrayList<>(cluster.members());
    Collections.shuffle(victims, scheduler.random);
    cluster.history.note(
        "fault", fault + " for " + durationMillis + " ms, victims first: " + names(victims));
    scheduler.after(durationMillis, inject(fault, victims, durationMillis));
  }

  /// @return ends the fault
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
      case LOST_DATA -> {
        victim.kill();
        yield () ->
            cluster.restart(
                victim, victim.address, new SteppedStore.Disk(victim.name, cluster.roster()));
      }
      case MOVE -> {
        victim.kill();
        yield () -> cluster.restart(victim, cluster.newAddress(), victim.disk);
      }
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
          jump(cluster.nodes().getFirst().clock); // always the same, so most are right
      case ADD_NODE ->
          change(
              roster ->
                  roster.with(
                      cluster.newName(),
                      cluster.newAddress(),
                      roster.format() < ClusterFormats.SECOND || scheduler.onceIn(2)));
      case REMOVE_NODE ->
          change(roster -> roster.voters().size() > 2 ? roster.without(victim.name) : roster);
      case FINALIZE -> change(roster -> roster.withFormat(ClusterFormats.OWN.newest()));
    };
  }

  private static List<String> names(List<SimulatedNode> nodes) {
    return nodes.stream().map(node -> node.name).toList();
  }

  private Runnable kill(List<SimulatedNode> victims) {
    victims.forEach(SimulatedNode::kill);
    return () -> victims.forEach(dead -> cluster.restart(dead, dead.address, dead.disk));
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

  /// Asks any node once. Another fault can prevent the change, or delay it.
  private Runnable change(UnaryOperator<Roster> change) {
    SimulatedNode asked = cluster.anyNode();
    if (asked.isServing()) {
      asked.lane().submit(asked.applier.change(change.apply(asked.disk.roster())), _ -> {});
    }
    return () -> {};
  }
}
