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

/// A node's real [ClusterMember] and [Store], wired as in a [ClusterNode] but without threads,
/// files or sockets. The simulation calls this class to start the node, apply log entries and run
/// health checks, one step at a time.
///
/// Owner: the simulation's thread.
public final class SteppedStore {
  static final long RESERVE_BYTES = 256 << 20;
  private static final long CATCH_UP_MILLIS = 10;

  /// The environment that the simulation provides to a node.
  public interface Surroundings {
    /// Connects the node, so that it can respond to its peers and run checks on them.
    PeerChecks connect(Peers.Duties duties);

    PeerView peers();

    /// Returns the store of another cluster node.
    ///
    /// @throws IOException if that node is currently unreachable
    SteppedStore reach(String member) throws IOException;

    /// @param createsCluster whether the node creates the cluster, with itself as the first voter.
    ///   This matters only if the log is new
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

  /// @param configured the cluster nodes that this node's configuration lists, including the node
  ///   itself
  /// @param externalLog the external server that stores the replicated log, or null if the nodes
  ///   store the log themselves
  /// @throws IOException if the disk does not match the configuration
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

  /// Runs one step of the startup, or applies at most one log entry.
  ///
  /// @return the milliseconds until the next step, unless an entry or a request arrives earlier
  /// @throws IOException if a real node would exit. A [StoreException] has the same meaning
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
      // A real node would block in this step until a log entry arrives. The simulation cannot
      // block, so it schedules the next step after a short delay.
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

  /// Runs the node's periodic health checks.
  ///
  /// @return the milliseconds until the next call
  /// @throws IOException if a real node would exit
  public long watch() throws IOException {
    if (store != null) {
      member.watch();
    }
    return ClusterMember.WATCH_PERIOD.toMillis();
  }

  /// Runs the real [Scrubber] once, which reads the stored data to detect damage.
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

  /// Describes what the node is waiting for, if it has not joined yet.
  public String waitsFor() {
    StartDiagnosis.Situation situation = member.situation(null);
    return situation.membership() == null
        ? situation.search()
        : situation.membership().phase() + " " + Objects.toString(situation.log(), "");
  }

  /// Returns a hash of the store's counters, followed by its key-value records. The result must be
  /// identical on all nodes that have applied the same log entries.
  public List<String> records() {
    List<String> records = new ArrayList<>(List.of("digest " + open().state().state.digest()));
    HexFormat hex = HexFormat.of();
    try (Cursor cursor = disk.tables.cursor(new byte[0], new byte[] {-1})) {
      for (; cursor.isValid(); cursor.next()) {
        // Omit the position of a queue's head. After a restart it is only a lower bound, so it can
        // differ between nodes.
        if (cursor.key()[0] == Keys.QUEUE) {
          Queue queue = Queues.decode(cursor.key(), cursor.value());
          records.add(
              "queue " + List.of(queue.id, queue.next(), (long) queue.count(), queue.bytes()));
        } else if (cursor.key()[0] != Keys.META) {
          // The META record is skipped, because it contains the system time, which differs between
          // nodes.
          records.add(hex.formatHex(cursor.key()) + "=" + hex.formatHex(cursor.value()));
        }
      }
    }
    return records;
  }

  /// Returns the lowest version of the cluster format (see `ClusterFormats`) that a node must
  /// support to read a log entry.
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
