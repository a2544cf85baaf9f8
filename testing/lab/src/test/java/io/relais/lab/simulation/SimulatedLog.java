package io.relais.lab.simulation;

import io.relais.cluster.SteppedStore;
import io.relais.cluster.log.Heartbeats;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.log.ReplicatedLog.Replica;
import io.relais.cluster.peer.Receipt;
import io.relais.lab.Event.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// A model of the shared log that does all that [ReplicatedLog] allows: an entry can get lost, come
/// late, or come twice. What is in the log stays there, and each node reads it at its own pace.
///
/// Owner: the simulation's thread.
final class SimulatedLog {
  enum Type {
    RAFT,
    EXTERNAL
  }

  private static final int HEARTBEAT_MILLIS = 500;
  private static final int LATE_MILLIS_MAX = 15_000;

  /// @param entry null: it is only a heartbeat
  private record Stored(byte @Nullable [] entry, Consumer<Heartbeats> heartbeat) {}

  final Type type;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final Election election;
  private final int entriesPerMishap;
  private final List<Stored> records = new ArrayList<>();
  private final Map<String, Reader> readers = new TreeMap<>();
  private final CRC32 checksum = new CRC32();
  private boolean isSealed;

  SimulatedLog(SimulatedCluster cluster) {
    this.cluster = cluster;
    scheduler = cluster.scheduler;
    election = new Election(cluster);
    type = scheduler.onceIn(3) ? Type.EXTERNAL : Type.RAFT;
    entriesPerMishap = scheduler.anyOf(List.of(20, 100, 1_000));
  }

  ReplicatedLog open(SimulatedNode node, ReplicatedLog.Replica replica) {
    var reader = new Reader(node, replica);
    readers.put(node.name, reader);
    if (type == Type.EXTERNAL) {
      reader.beat();
    }
    return reader;
  }

  void tick() {
    if (type == Type.RAFT) {
      election.tick();
    }
    readers.values().forEach(Reader::readSoon);
  }

  /// Takes no more entries, so that all nodes come to the same one.
  void seal() {
    isSealed = true;
    cluster.history.note("log", records.size() + " records, checksum " + checksum.getValue());
  }

  /// Who takes entries and hands them out now.
  private @Nullable String keeper() {
    return type == Type.RAFT ? election.leader() : Links.SERVER;
  }

  private void append(String from, String to, Stored record) {
    // Only Raft knows the members.
    if (isSealed
        || !to.equals(keeper())
        || !cluster.links.carries(from, to)
        || type == Type.RAFT && !cluster.roster().has(from)) {
      return;
    }
    if (record.entry != null) {
      checksum.update(record.entry);
      if (SteppedStore.formatNeededFor(record.entry) > cluster.roster().format()) {
        cluster.history.record("log", Kind.GARBLED, 0, "an entry that older nodes cannot read");
      }
    }
    records.add(record);
    readers.values().forEach(Reader::readSoon);
  }

  private final class Reader implements ReplicatedLog {
    private final SimulatedNode node;
    private final Replica replica;
    private final Heartbeats heartbeats;
    private int next;
    private boolean isReading;

    Reader(SimulatedNode node, Replica replica) {
      this.node = node;
      this.replica = replica;
      heartbeats = new Heartbeats(node.name, () -> node.disk.roster().names(), node.clock);
      next = (int) node.disk.appliedIndex() + 1;
    }

    void beat() {
      send(Links.SERVER, null, cluster.links.latencyMillis());
      node.after(HEARTBEAT_MILLIS, this::beat);
    }

    void readSoon() {
      if (!isReading && next < records.size()) {
        isReading = true;
        int end = records.size();
        node.after(cluster.links.latencyMillis(), () -> readUpTo(end));
      }
    }

    private void readUpTo(int end) {
      isReading = false;
      String keeper = keeper();
      if (keeper == null || !cluster.links.carries(keeper, node.name)) {
        return;
      }
      for (; next < end; next++) {
        Stored record = records.get(next);
        if (type == Type.EXTERNAL) {
          record.heartbeat.accept(heartbeats);
        }
        if (record.entry != null) {
          replica.apply(new Position(0, next), record.entry);
          node.step();
        }
      }
      readSoon();
    }

    @Override
    public Receipt propose(byte[] entry) {
      String to = type == Type.RAFT ? leader() : Links.SERVER;
      if (to == null) {
        return Receipt.REFUSED;
      }
      if (scheduler.onceIn(entriesPerMishap)) {
        send(to, entry, scheduler.random.nextInt(LATE_MILLIS_MAX));
      }
      if (scheduler.onceIn(entriesPerMishap) || !cluster.links.carries(node.name, to)) {
        return Receipt.UNKNOWN;
      }
      send(to, entry, cluster.links.latencyMillis());
      return type == Type.RAFT ? Receipt.TAKEN : Receipt.UNKNOWN;
    }

    private void send(String to, byte @Nullable [] entry, int delayMillis) {
      var record = new Stored(entry, heartbeats.next());
      scheduler.after(delayMillis, () -> append(node.name, to, record));
    }

    @Override
    public @Nullable String leader() {
      return type == Type.RAFT ? election.leaderSeenBy(node.name) : heartbeats.leader();
    }

    @Override
    public long term() {
      return election.termSeenBy(node.name);
    }

    @Override
    public Set<String> silent(Duration since) {
      return type == Type.RAFT ? election.silent(node.name, since) : heartbeats.silent(since);
    }

    @Override
    public @Nullable External external() {
      return type == Type.RAFT ? null : new External(Links.SERVER, true, null, null);
    }

    @Override
    public ReplicatedLog.Status status() {
      return new ReplicatedLog.Status(
          leader(), term(), node.disk.roster().voters(), next - 1, next - 1);
    }

    @Override
    public void requestCheckpoint() {
      throw new UnsupportedOperationException("The log keeps all entries");
    }

    @Override
    public void setMembers(List<String> members) {
      throw new UnsupportedOperationException("The members follow the roster");
    }

    @Override
    public void transferLeadership(String to) {
      throw new UnsupportedOperationException("Only faults change the leader");
    }

    @Override
    public void close() {
      readers.remove(node.name, this);
    }
  }
}
