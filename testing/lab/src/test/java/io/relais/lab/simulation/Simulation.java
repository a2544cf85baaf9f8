package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.SimulatedDisk;
import io.relais.lab.Event.Kind;
import io.relais.lab.simulation.Faults.Fault;
import io.relais.storage.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Runs the simulation for one seed: load, faults, recovery, and a comparison of the replicas. See
/// docs/internals/simulation.md.
///
/// Owner: the thread that calls [#play]. Nothing runs on any other thread.
final class Simulation {
  private static final String NAME = "simulation";
  private static final int POLL_MILLIS = 500;
  private static final int SICK_MILLIS = 15_000;
  // How long to wait for the cluster to settle. This is longer than a log entry can be in flight.
  private static final int RESTORE_MILLIS = 20_000;
  private static final int WAIT_MILLIS_MAX = 120_000;

  private final SimulatedCluster cluster;
  private final Recorder history;

  private Simulation(long seed) {
    cluster = new SimulatedCluster(seed);
    history = cluster.history;
  }

  static Recorder play(long seed) {
    var simulation = new Simulation(seed);
    try {
      simulation.run();
    } catch (RuntimeException | AssertionError e) {
      simulation.history.record(NAME, Kind.STOPPED, 1, e + " at " + List.of(e.getStackTrace()));
    }
    return simulation.history;
  }

  private void run() {
    requireAllReady();
    if (cluster.log.type == SimulatedLog.Type.RAFT && cluster.scheduler.onceIn(12)) {
      restoreSnapshotsOfDifferentTimes();
    } else if (cluster.scheduler.onceIn(12)) {
      replaceDiskAfterClocksWereCorrected();
    } else {
      runWorkloadWithFaults();
    }
    compareReplicas();
  }

  private void requireAllReady() {
    require(
        "all members are ready with good data",
        () ->
            cluster.members().stream()
                .allMatch(
                    node ->
                        node.isReady()
                            && node.disk.hasGoodData()
                            && (cluster.log.type == SimulatedLog.Type.EXTERNAL
                                || cluster.log.members().contains(node.name))));
  }

  private void runWorkloadWithFaults() {
    var workload = new Workload(cluster);
    workload.startSubscribers();
    require("clients subscribe", workload::areSubscribed);
    workload.startOthers();
    history.record(NAME, Kind.ROUND, 1, "");
    if (cluster.scheduler.onceIn(6)) {
      makeOneNodeSick();
    } else {
      cluster.scheduler.runFor(new Faults(cluster, false).schedule());
    }
    history.record(NAME, Kind.HEALED, 0, "");
    requireAllReady();
    history.record(NAME, Kind.DUE, 1, "");
    runUntil(history.checker::isSettled);
    history.record(NAME, Kind.DEADLINE, 1, "");
    workload.checkAtEnd();
    if (cluster.scheduler.onceIn(4)) {
      // Keep running, because a will could still be published a second time.
      cluster.scheduler.runFor(2 * Command.GRACE_MILLIS);
    }
  }

  /// Injects a single fault. While it lasts, the healthy nodes must be ready, and must report the
  /// unhealthy node.
  private void makeOneNodeSick() {
    List<Fault> faults = new ArrayList<>(List.of(Fault.DAMAGE, Fault.CLONE, Fault.DNS_OUTAGE));
    if (cluster.log.type == SimulatedLog.Type.RAFT) {
      faults.add(Fault.FULL_DISK);
    }
    Fault fault = cluster.scheduler.anyOf(faults);
    String sick = new Faults(cluster, true).begin(fault, SICK_MILLIS + POLL_MILLIS);
    cluster.scheduler.runFor(SICK_MILLIS);
    // Require only half of the healthy nodes to be ready. The log may lose an entry at any time,
    // and the node that proposed the entry is then briefly not ready.
    expect(
        "the healthy nodes are ready during " + fault,
        () -> 2 * readyOthers(sick).size() >= cluster.members().size() - 1);
    expect(
        "the healthy nodes name " + sick + " during " + fault,
        () ->
            fault == Fault.DNS_OUTAGE
                || readyOthers(sick).stream().allMatch(node -> reportsProblemOf(node, sick)));
    cluster.scheduler.runFor(POLL_MILLIS);
  }

  private List<SimulatedNode> readyOthers(String sick) {
    return cluster.members().stream()
        .filter(node -> !node.name.equals(sick) && node.isReady())
        .toList();
  }

  private static boolean reportsProblemOf(SimulatedNode node, String sick) {
    return node.applier.store().nodeProblems().stream()
        .anyMatch(problem -> problem.node().equals(sick));
  }

  /// Restores the nodes from snapshots of different ages, and starts the node with the newest
  /// snapshot last. That node has log entries that the others have lost, so it must stop with its
  /// data intact, and the other nodes must stay ready.
  private void restoreSnapshotsOfDifferentTimes() {
    List<SimulatedNode> older = new ArrayList<>(cluster.members());
    SimulatedNode newest = older.remove(cluster.scheduler.random.nextInt(older.size()));
    List<SimulatedDisk> snapshots = older.stream().map(node -> node.disk.snapshot()).toList();
    long lastKept = snapshots.stream().mapToLong(disk -> disk.logEnd).max().orElseThrow();
    long lastLost = lastKept + cluster.scheduler.anyOf(List.of(1, 3, 100));
    while (newest.disk.appliedIndex() < lastLost) {
      newest.lane().catchUp();
      cluster.scheduler.runFor(POLL_MILLIS);
    }
    cluster.members().forEach(SimulatedNode::kill);
    cluster.scheduler.runFor(RESTORE_MILLIS);
    cluster.log.dropAfter(lastKept);
    cluster.diverged = newest.name;
    for (SimulatedNode node : older) {
      node.disk.restore(snapshots.get(older.indexOf(node)));
      cluster.restart(node, node.address);
    }
    require("the older nodes are ready", () -> readyOthers(newest.name).size() == older.size());

    long applied = newest.disk.appliedIndex();
    cluster.restart(newest, newest.address);
    cluster.scheduler.runFor(SICK_MILLIS);

    expect("the newest node has stopped", cluster.node(newest.name)::isDead);
    expect("it has kept its data", () -> newest.disk.appliedIndex() == applied);
    expect(
        "the others are ready and name it",
        () ->
            readyOthers(newest.name).stream()
                    .filter(node -> reportsProblemOf(node, newest.name))
                    .count()
                == older.size());
    cluster.diverged = null;
    newest.disk.erase();
    cluster.restart(cluster.node(newest.name), newest.address);
    requireAllReady();
  }

  /// Shifts the system clocks of all nodes, replaces one node's disk, and then restarts the whole
  /// cluster. Checks that the store's clock, which is used for expiry times, still follows the real
  /// elapsed time, including the time when all nodes are down.
  private void replaceDiskAfterClocksWereCorrected() {
    SimulatedNode victim = cluster.anyNode();
    SimulatedDisk replacement =
        cluster.scheduler.onceIn(2) ? new SimulatedDisk() : victim.disk.snapshot();
    long originMillis = victim.applier.store().logTimeMillis() - cluster.scheduler.millis();
    cluster.clockCorrection = Duration.ofDays(cluster.scheduler.anyOf(List.of(2, 2, -2)));
    cluster.members().forEach(node -> node.clock.jump(cluster.clockCorrection));
    if (cluster.scheduler.onceIn(2)) {
      appendEntries();
    }
    cluster.scheduler.runFor(RESTORE_MILLIS);

    victim.kill();
    victim.disk.restore(replacement);
    cluster.restart(victim, victim.address);
    requireAllReady();
    expectLogTime("a new disk does not change the log time", originMillis);

    appendEntries();
    cluster.members().forEach(SimulatedNode::kill);
    cluster.scheduler.runFor(RESTORE_MILLIS);
    cluster.members().forEach(node -> cluster.restart(node, node.address));
    requireAllReady();
    expectLogTime("the downtime of the whole cluster counts", originMillis);
  }

  private void appendEntries() {
    cluster.members().forEach(node -> node.lane().catchUp());
    cluster.scheduler.runFor(RESTORE_MILLIS);
  }

  private void expectLogTime(String expectation, long originMillis) {
    long expected = originMillis + cluster.scheduler.millis();
    for (SimulatedNode node : cluster.members()) {
      long error = node.applier.store().logTimeMillis() - expected;
      expect(
          "%s (%s is off by %d ms)".formatted(expectation, node.name, error),
          () -> Math.abs(error) < 2_000);
    }
  }

  private void compareReplicas() {
    requireAllReady();
    cluster.log.seal();
    require(
        "all members apply the log",
        () ->
            cluster.members().stream().map(node -> node.disk.appliedIndex()).distinct().count()
                == 1);
    List<String> first = cluster.members().getFirst().applier.records();
    for (SimulatedNode node : cluster.members()) {
      if (!node.applier.records().equals(first)
          || !requireNonNull(node.applier.store().cluster()).differing().isEmpty()) {
        history.note(node.name, "has " + without(first, node.applier.records()));
        history.note(node.name, "lacks " + without(node.applier.records(), first));
        history.record(node.name, Kind.ALARM, 0, "replica-differs");
      }
    }
  }

  private static List<String> without(List<String> common, List<String> records) {
    return records.stream().filter(record -> !common.contains(record)).toList();
  }

  private void require(String expectation, BooleanSupplier condition) {
    runUntil(condition);
    expect(expectation, condition);
  }

  private void expect(String expectation, BooleanSupplier condition) {
    if (!condition.getAsBoolean()) {
      cluster.members().stream()
          .filter(node -> !node.applier.hasJoined())
          .forEach(node -> history.note(node.name, "waits: " + node.applier.waitsFor()));
      history.record(NAME, Kind.STUCK, 0, "expected that " + expectation);
    }
  }

  private void runUntil(BooleanSupplier condition) {
    for (int waited = 0;
        waited < WAIT_MILLIS_MAX && !condition.getAsBoolean();
        waited += POLL_MILLIS) {
      cluster.scheduler.runFor(POLL_MILLIS);
    }
  }
}
