package io.relais.lab.simulation;

import io.relais.cluster.Lane;
import io.relais.cluster.SteppedStore;
import io.relais.cluster.Store;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// One run of a node, from its start to its kill. Its applier and its loop are tasks of the
/// [Scheduler].
///
/// Owner: the simulation's thread.
final class SimulatedNode {
  private enum Stage {
    RUNNING,
    PAUSED,
    DEAD
  }

  final String name;
  final InetSocketAddress address;
  final SteppedStore.Disk disk;
  final NodeClock clock;
  final NodeConnections connections;
  final SteppedStore applier;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final Lane lane;
  private final List<Runnable> postponed = new ArrayList<>();
  private Stage stage = Stage.RUNNING;
  private long steps;

  SimulatedNode(
      SimulatedCluster cluster, String name, InetSocketAddress address, SteppedStore.Disk disk) {
    this.cluster = cluster;
    this.name = name;
    this.address = address;
    this.disk = disk;
    scheduler = cluster.scheduler;
    clock = new NodeClock(scheduler);
    connections = new NodeConnections(task -> after(0, task));
    applier =
        new SteppedStore(
            disk,
            address,
            replica -> cluster.log.open(this, replica),
            connections,
            clock,
            scheduler.random);
    lane = applier.store().lane(task -> after(0, task));
    after(0, this::step);
  }

  /// A task of this node. It waits during a pause, and never runs after a kill.
  void after(long delayMillis, Runnable task) {
    scheduler.after(
        delayMillis,
        () -> {
          if (stage == Stage.RUNNING) {
            task.run();
          } else if (stage == Stage.PAUSED) {
            postponed.add(task);
          }
        });
  }

  void step() {
    stepAfter(applier.step());
    cluster.onRoster(disk.roster());
  }

  /// Replaces the step that was planned.
  private void stepAfter(long delayMillis) {
    long planned = ++steps;
    after(
        delayMillis,
        () -> {
          if (planned == steps) {
            step();
          }
        });
  }

  /// What the caller submits is flushed after its task.
  Lane lane() {
    after(
        0,
        () -> {
          lane.flush();
          stepAfter(0);
        });
    return lane;
  }

  boolean isRunning() {
    return stage == Stage.RUNNING;
  }

  boolean isServing() {
    return isRunning()
        && applier.hasJoined()
        && applier.store().silentMillis() < Store.SILENCE_MILLIS_MAX;
  }

  void pause() {
    if (stage == Stage.RUNNING) {
      stage = Stage.PAUSED;
    }
  }

  void resume() {
    if (stage == Stage.PAUSED) {
      stage = Stage.RUNNING;
      postponed.forEach(Runnable::run);
      postponed.clear();
    }
  }

  void kill() {
    stage = Stage.DEAD;
    connections.all().forEach(SimulatedConnection::close);
  }
}
