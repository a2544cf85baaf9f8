package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.SimulatedDisk;
import io.relais.cluster.SteppedStore;
import io.relais.cluster.Store;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.ordering.Lane;
import io.relais.cluster.peer.PeerChecks;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Roster;
import io.relais.storage.Effects;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One simulated node process, from its start until it exits or is killed. It uses no threads:
/// startup, applying log entries, health checks and the event loop all run as tasks of the
/// [Scheduler].
///
/// Owner: the simulation's thread.
final class SimulatedNode implements SteppedStore.Surroundings {
  private static final int SCRUB_MILLIS = 4_000;

  private enum Stage {
    RUNNING,
    PAUSED,
    DEAD
  }

  private interface Task {
    void run() throws IOException;
  }

  final String name;
  final InetSocketAddress address;
  final SimulatedDisk disk;
  final NodeClock clock;
  final NodeConnections connections;
  final SteppedStore applier;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final List<Runnable> postponed = new ArrayList<>();
  private @Nullable SimulatedPeers peers;
  private @Nullable Lane lane;
  private Stage stage = Stage.RUNNING;
  private long steps;

  /// @throws IOException if the node refuses to start with this disk
  SimulatedNode(
      SimulatedCluster cluster, String name, InetSocketAddress address, SimulatedDisk disk)
      throws IOException {
    this.cluster = cluster;
    this.name = name;
    this.address = address;
    this.disk = disk;
    scheduler = cluster.scheduler;
    clock = new NodeClock(scheduler);
    clock.jump(cluster.clockCorrection);
    connections = new NodeConnections(task -> after(0, task));
    Map<String, InetSocketAddress> configured = cluster.roster().addresses();
    if (cluster.hasOutdatedLists && disk.roster() != null) {
      configured.clear();
    }
    configured.put(name, address);
    applier =
        new SteppedStore(
            name,
            disk,
            Roster.ofFounders(configured),
            cluster.log.server(),
            this,
            clock,
            scheduler.random);
    configured.forEach(peers().checks::addFallbackAddress);
    after(0, this::step);
    after(0, this::watch);
    after(SCRUB_MILLIS, this::scrub);
  }

  /// Schedules a task of this node. The task is postponed while the node is paused, and never runs
  /// after the node is killed.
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
    runOrExit(() -> stepAfter(applier.step()));
    cluster.onRoster(disk.roster());
  }

  private void watch() {
    runOrExit(() -> after(applier.watch(), this::watch));
  }

  private void scrub() {
    applier.scrub();
    after(SCRUB_MILLIS, this::scrub);
  }

  private void runOrExit(Task task) {
    try {
      task.run();
    } catch (IOException | StoreException e) {
      kill();
      cluster.onExit(this, e);
    }
  }

  /// Schedules the node's next step, which continues its startup or applies a log entry. Cancels
  /// the step that was scheduled before.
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

  /// Returns the channel for submitting commands to the node's store. The submitted commands are
  /// flushed after the caller's task has finished.
  Lane lane() {
    if (lane == null) {
      lane = applier.store().lane(task -> after(0, task));
    }
    Lane open = lane;
    after(
        0,
        () -> {
          open.flush();
          stepAfter(0);
        });
    return open;
  }

  boolean isRunning() {
    return stage == Stage.RUNNING;
  }

  boolean isDead() {
    return stage == Stage.DEAD;
  }

  /// Whether the node would accept a client.
  boolean isServing() {
    return isRunning()
        && applier.hasJoined()
        && !applier.store().isDraining()
        && applier.store().silentMillis() < Store.SILENCE_MILLIS_MAX;
  }

  /// Whether the node's readiness probe succeeds, and the node accepts messages.
  boolean isReady() {
    return isServing() && applier.store().takesClients() && !applier.store().isDiskFull();
  }

  void pause() {
    if (stage == Stage.RUNNING) {
      stage = Stage.PAUSED;
    }
  }

  void resume() {
    if (stage == Stage.PAUSED) {
      stage = Stage.RUNNING;
      postponed.forEach(task -> after(0, task));
      postponed.clear();
    }
  }

  void kill() {
    stage = Stage.DEAD;
    connections.all().forEach(SimulatedConnection::close);
  }

  // ---- SteppedStore.Surroundings

  @Override
  public PeerChecks connect(Peers.Duties duties) {
    peers = new SimulatedPeers(cluster, this, duties);
    return peers.checks;
  }

  @Override
  public SimulatedPeers peers() {
    return requireNonNull(peers);
  }

  @Override
  public SteppedStore reach(String member) throws IOException {
    return peers().connect(member).applier;
  }

  @Override
  public ReplicatedLog openLog(ReplicatedLog.Replica replica, boolean createsCluster) {
    cluster.onLogOpened(this);
    return cluster.log.open(this, replica, createsCluster);
  }

  @Override
  public void afterLatency(Runnable task) {
    after(cluster.links.latencyMillis(), task);
  }

  @Override
  public void pause(long millis) {
    scheduler.runFor(Math.max(1, millis));
  }

  @Override
  public Effects effects() {
    return connections;
  }

  @Override
  public void sendClientsAway() {
    connections.all().forEach(SimulatedConnection::release);
  }
}
