package io.relais.cluster;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.health.Scrubber;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.LogServer;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.ordering.ReplicatedOrder;
import io.relais.cluster.peer.Bus;
import io.relais.cluster.peer.PeerChecks;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.StartDiagnosis;
import io.relais.cluster.state.LogEntry;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.storage.Command;
import io.relais.storage.CommandCodec;
import io.relais.storage.Effects;
import io.relais.storage.Keys;
import io.relais.storage.Queue;
import io.relais.storage.Queues;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The real [ClusterMember] of a node with its [Store], wired like in a [ClusterNode], but without
/// threads, files and sockets. The simulation takes the steps of its start, its applier and its
/// health checks.
///
/// Owner: the simulation's thread.
public final class SteppedStore {
  static final long RESERVE_BYTES = 256 << 20;
  private static final long CATCH_UP_MILLIS = 10;

  /// What the simulation provides to a node.
  public interface Surroundings {
    /// Lets the node answer the others, and check on them.
    PeerChecks connect(Peers.Duties duties);

    PeerView peers();

    /// @throws IOException if that member cannot be reached now
    SteppedStore reach(String member) throws IOException;

    /// @param createsCluster whether the node is the first voter, if the log is new
    ReplicatedLog openLog(ReplicatedLog.Replica replica, boolean createsCluster);

    void afterLatency(Runnable task);

    /// Lets the rest of the simulation run while the caller waits.
    void pause(long millis);

    Effects effects();

    void sendClientsAway();
  }

  final SimulatedMachine machine;
  private final SimulatedDisk disk;
  private final Surroundings surroundings;
  private final StoreHealth health = new StoreHealth();
  private final ClusterMember member;
  private final StartDiagnosis diagnosis;
  private final Interval diagnoses;
  private final Clock clock;
  private final String node;
  private @Nullable Store store;

  /// @param configured the members in the configuration of the node, including itself
  /// @param externalLog null: the nodes keep the log themselves
  /// @throws IOException if the disk does not fit the configuration
  public SteppedStore(
      String node,
      SimulatedDisk disk,
      Roster configured,
      @Nullable LogServer externalLog,
      Surroundings surroundings,
      Clock clock,
      RandomGenerator random)
      throws IOException {
    this.node = node;
    this.disk = disk;
    this.surroundings = surroundings;
    this.clock = clock;
    InetSocketAddress address = requireNonNull(configured.addresses().get(node));
    var settings =
        new ClusterSettings(
            node,
            address,
            address,
            configured,
            null,
            null,
            Path.of(node),
            Duration.ZERO,
            RESERVE_BYTES,
            externalLog);
    var members =
        new KnownMembers(
            settings, disk.membership, next -> disk.membership = next, SteppedStore::fail);
    diagnosis = new StartDiagnosis(settings, clock);
    diagnoses = new Interval(clock, Duration.ofMillis(300));
    machine = new SimulatedMachine(disk, surroundings, health, clock, random);
    member = new ClusterMember(settings, members, disk.inspect(), machine, health, clock);
  }

  private static void fail(Throwable cause) {
    throw new IllegalStateException(cause);
  }

  /// Takes one step of the start, or applies at most one entry.
  ///
  /// @return the milliseconds until the next step, unless an entry or a request arrives
  /// @throws IOException or [StoreException] if the process exits
  public long step() throws IOException {
    try {
      if (store == null) {
        return startStep();
      }
      ReplicatedOrder order = open().order();
      return order.step(false) ? 0 : TimeUnit.NANOSECONDS.toMillis(order.pauseNanos());
    } finally {
      machine.noteApplied();
    }
  }

  private long startStep() throws IOException {
    IOException refusal = diagnoses.tryStart() ? diagnosis.examine(member.situation(null)) : null;
    if (refusal != null) {
      throw refusal;
    }
    Duration pause;
    try {
      pause = member.startStep();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    ClusterMember.Open open = member.started();
    if (open == null) {
      // A real node would wait for an entry within the step.
      return pause.isZero() ? CATCH_UP_MILLIS : pause.toMillis();
    }
    store =
        new Store(
            node,
            open.state(),
            open.requests(),
            open.order(),
            Bus.NONE,
            null,
            open.control(),
            health,
            SteppedStore::fail);
    store.prepare(StoreLimits.defaults(), surroundings.effects());
    open.control().serve(new ClusterControl.Service(() -> "", surroundings::sendClientsAway));
    return 0;
  }

  /// @return the milliseconds until the next call
  /// @throws IOException if the process exits
  public long watch() throws IOException {
    if (store != null) {
      member.watch();
    }
    return ClusterMember.WATCH_PERIOD.toMillis();
  }

  /// Runs one pass of the real [Scrubber].
  public void scrub() {
    if (store != null) {
      var waits = new ArrayDeque<>(List.of(true));
      new Scrubber(open().state().tables, health, clock).run(_ -> waits.poll() != null);
    }
  }

  private ClusterMember.Open open() {
    return requireNonNull(member.started());
  }

  public boolean hasJoined() {
    return store != null;
  }

  public Store store() {
    return requireNonNull(store);
  }

  public ClusterControl control() {
    return open().control();
  }

  /// What a node that has not joined waits for.
  public String waitsFor() {
    StartDiagnosis.Situation situation = member.situation(null);
    return situation.own() == null
        ? situation.search()
        : situation.own().phase() + " " + Objects.toString(situation.log(), "");
  }

  /// What must be the same on all nodes that have applied the same entries.
  public List<String> records() {
    List<String> records = new ArrayList<>(List.of("digest " + open().state().state.digest()));
    HexFormat hex = HexFormat.of();
    try (Cursor cursor = disk.tables.cursor(new byte[0], new byte[] {-1})) {
      for (; cursor.isValid(); cursor.next()) {
        if (cursor.key()[0] == Keys.QUEUE) { // after a restart, its head is only a lower bound
          Queue queue = Queues.decode(cursor.key(), cursor.value());
          records.add(
              "queue " + List.of(queue.id, queue.next(), (long) queue.count(), queue.bytes()));
        } else if (cursor.key()[0] != Keys.META) { // has the system time, too
          records.add(hex.formatHex(cursor.key()) + "=" + hex.formatHex(cursor.value()));
        }
      }
    }
    return records;
  }

  /// The cluster format that a node must know to read an entry.
  public static int formatNeededFor(byte[] bytes) {
    LogEntry entry = LogEntry.read(bytes);
    int format = entry.format();
    var written = new ByteWriter(128);
    for (Command command : entry.commands()) {
      CommandCodec.write(written.clear(), command);
      format = Math.max(format, CommandCodec.formatOf(written.array()[0]));
    }
    return format;
  }
}
