package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.lab.Event.Kind;
import io.relais.storage.Command;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Plays the history of a seed: load, faults, recovery, and a comparison of the replicas. See
/// docs/internals/simulation.md.
///
/// Owner: the thread that calls [#play]. Nothing runs on another one.
final class Simulation {
  private static final String NAME = "simulation";
  private static final int POLL_MILLIS = 500;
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
    var workload = new Workload(cluster);
    workload.startSubscribers();
    require("clients subscribe", workload::areSubscribed);
    workload.startOthers();
    history.record(NAME, Kind.ROUND, 1, "");
    cluster.scheduler.runFor(new Faults(cluster).schedule());
    history.record(NAME, Kind.HEALED, 0, "");
    require(
        "all members serve", () -> cluster.members().stream().allMatch(SimulatedNode::isServing));
    history.record(NAME, Kind.DUE, 1, "");
    runUntil(history.checker::isSettled);
    history.record(NAME, Kind.DEADLINE, 1, "");
    if (cluster.scheduler.onceIn(4)) {
      cluster.scheduler.runFor(2 * Command.GRACE_MILLIS); // a will may still come twice
    }
    compareReplicas();
  }

  private void compareReplicas() {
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

  private void require(String what, BooleanSupplier condition) {
    runUntil(condition);
    if (!condition.getAsBoolean()) {
      history.record(NAME, Kind.STUCK, 0, "expected that " + what);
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
