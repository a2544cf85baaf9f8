package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Roster;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.CommandCodec;
import io.relais.storage.Effects;
import io.relais.storage.Keys;
import io.relais.storage.Queue;
import io.relais.storage.Queues;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// The real [Store] of a node, wired like that of a [ClusterNode], but without threads, files and
/// sockets. The simulation takes the steps of its applier.
///
/// Owner: the simulation's thread.
public final class SteppedStore {
  /// What a node keeps from one start to the next.
  public static final class Disk {
    private final HeapTables tables = new HeapTables();
    private Position applied = Position.NONE;
    private Membership membership;

    public Disk(String node, Roster roster) {
      membership = new Membership(Membership.Phase.MEMBER, new UUID(0, 0), node, roster, "raft");
    }

    public Roster roster() {
      return membership.roster();
    }

    public boolean isRemoved() {
      return membership.phase() == Membership.Phase.REMOVED;
    }

    public long appliedIndex() {
      return applied.index();
    }
  }

  private final Disk disk;
  private final Effects effects;
  private final KnownMembers members;
  private final EntryApplier entries;
  private final ReplicatedOrder order;
  private final Store store;
  private boolean hasJoined;

  public SteppedStore(
      Disk disk,
      InetSocketAddress address,
      ReplicatedLog.Source log,
      Effects effects,
      Clock clock,
      RandomGenerator random) {
    this.disk = disk;
    this.effects = effects;
    String node = disk.membership.node();
    var settings =
        new ClusterSettings(
            node,
            address,
            address,
            disk.roster(),
            null,
            null,
            Path.of(node),
            Duration.ZERO,
            0,
            null);
    try {
      members =
          new KnownMembers(
              settings, disk.membership, next -> disk.membership = next, SteppedStore::fail);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var own = new NodeState(disk.tables, clock);
    members.learn(own.state.documents());
    var requests = new Requests();
    entries = new EntryApplier(own, disk.applied, null, -1);
    order =
        new ReplicatedOrder(
            node, entries, requests, log, null, null, members, 0, new SameThread(), random);
    store = new Store(node, own, requests, order, log.bus(), null, SteppedStore::fail);
  }

  private static void fail(Throwable cause) {
    throw new IllegalStateException(cause);
  }

  /// Applies at most one entry.
  ///
  /// @return the milliseconds until the next step, unless an entry or a request arrives
  public long step() {
    boolean isBusy = hasJoined ? order.step(false) : joinStep();
    disk.applied = entries.last();
    return isBusy ? 0 : TimeUnit.NANOSECONDS.toMillis(order.pauseNanos());
  }

  private boolean joinStep() {
    try {
      hasJoined = order.joinStep(0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(e);
    }
    if (hasJoined) {
      store.prepare(StoreLimits.defaults(), effects);
    }
    return hasJoined;
  }

  public boolean hasJoined() {
    return hasJoined;
  }

  public Store store() {
    return store;
  }

  public Command change(Roster next) {
    return members.change(next);
  }

  public void learn(Roster roster) {
    members.learn(roster);
  }

  /// What must be the same on all nodes that have applied the same entries.
  public List<String> records() {
    List<String> records = new ArrayList<>(List.of("digest " + entries.own.state.digest()));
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

  private static final class SameThread extends AbstractExecutorService {
    private boolean isShutdown;

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {
      isShutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutdown();
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return isShutdown;
    }

    @Override
    public boolean isTerminated() {
      return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return isShutdown;
    }
  }
}
