package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.SteppedStore;
import io.relais.cluster.log.Heartbeats;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.LogServer;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.log.ReplicatedLog.Replica;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Receipt;
import io.relais.cluster.peer.Roster;
import io.relais.lab.Event.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// A model of the shared log that exhibits every behavior that [ReplicatedLog] allows: a proposed
/// entry can be lost, delayed or duplicated. An entry that is in the log stays there, and each node
/// reads the log at its own pace. With Raft, the log has voters, and a node must copy a checkpoint
/// if it lacks entries that the leader has deleted.
///
/// Owner: the simulation's thread.
final class SimulatedLog {
  enum Type {
    RAFT,
    EXTERNAL
  }

  private static final int HEARTBEAT_MILLIS = 500;
  private static final int UNAPPLIED_MAX = 32;
  private static final int CATCH_UP_GAP = 20;
  private static final int LATE_MILLIS_MAX = 15_000;

  /// @param entry the log entry, or null if the record is only a heartbeat
  private record Stored(long term, byte @Nullable [] entry, Consumer<Heartbeats> heartbeat) {}

  final Type type;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final Election election;
  private final int entriesPerFault;
  private final List<Stored> records = new ArrayList<>();
  private final Map<String, Reader> readers = new TreeMap<>();
  private final CRC32 checksum = new CRC32();
  private final Set<String> voters = new TreeSet<>();
  private final Set<String> nonVoters = new TreeSet<>();
  // nodes that are copying the log before they join
  private final Set<String> learners = new TreeSet<>();
  private boolean isSealed;

  SimulatedLog(SimulatedCluster cluster) {
    this.cluster = cluster;
    scheduler = cluster.scheduler;
    election = new Election(cluster);
    type = scheduler.onceIn(3) ? Type.EXTERNAL : Type.RAFT;
    entriesPerFault = scheduler.anyOf(List.of(20, 100, 1_000));
  }

  /// Returns the server of the external log, or null if the nodes store the log themselves.
  @Nullable LogServer server() {
    return type == Type.RAFT ? null : new NamedServer();
  }

  String typeName() {
    return type == Type.RAFT ? Presence.OWN_LOG : Links.SERVER;
  }

  void setFounders(Set<String> founders) {
    voters.addAll(founders);
  }

  Set<String> voters() {
    return type == Type.RAFT ? voters : cluster.roster().voters();
  }

  Set<String> members() {
    Set<String> members = new TreeSet<>(voters);
    members.addAll(nonVoters);
    return members;
  }

  /// Whether this simulated node process has its log open, and is a node to which a leader would
  /// send log entries.
  boolean isSentTo(SimulatedNode node) {
    Reader reader = readers.get(node.name);
    return reader != null
        && reader.node == node
        && (voters.contains(node.name)
            || nonVoters.contains(node.name)
            || learners.contains(node.name));
  }

  /// Makes each node create a checkpoint (a copy of its data), and delete the log entries before
  /// its previous checkpoint.
  void shorten() {
    for (Reader reader : readers.values()) {
      reader.node.after(0, reader::requestCheckpoint);
    }
  }

  /// Deletes all records after `index`. This simulates restoring all nodes from snapshots, none of
  /// which has a later entry.
  void dropAfter(long index) {
    records.subList((int) index + 1, records.size()).clear();
  }

  ReplicatedLog open(SimulatedNode node, ReplicatedLog.Replica replica, boolean createsCluster) {
    if (createsCluster && voters.isEmpty()) {
      voters.add(node.name);
    }
    election.forget(node.name);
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

  /// Stops accepting entries, so that all nodes reach the same last entry.
  void seal() {
    isSealed = true;
    cluster.history.note("log", records.size() + " records, checksum " + checksum.getValue());
  }

  /// Returns the host that currently accepts and distributes entries: the Raft leader or the
  /// external server. The result is null if Raft has no leader.
  private @Nullable String logHost() {
    return type == Type.RAFT ? election.leader() : Links.SERVER;
  }

  private void append(String from, String to, Stored record) {
    // Raft rejects entries from nodes that are not members. An external log accepts them, because
    // it does not know the members.
    if (isSealed
        || !to.equals(logHost())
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
    records.add(new Stored(election.term(), record.entry, record.heartbeat));
    readers.values().forEach(Reader::readSoon);
  }

  /// A stub server that only tells a node the type of its log. Nodes do not connect to it, because
  /// they use a simulated [Reader] instead.
  private record NamedServer() implements LogServer {
    @Override
    public String type() {
      return Links.SERVER;
    }

    @Override
    public boolean isReplicated() {
      return true;
    }

    @Override
    public Duration timeout() {
      return Duration.ZERO;
    }

    @Override
    public void create() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Connection connect(long from) {
      throw new UnsupportedOperationException();
    }
  }

  private final class Reader implements ReplicatedLog {
    private final SimulatedNode node;
    private final Replica replica;
    private final Heartbeats heartbeats;
    private final List<Integer> unapplied = new ArrayList<>();
    private int next;
    private boolean isReading;

    Reader(SimulatedNode node, Replica replica) {
      this.node = node;
      this.replica = replica;
      heartbeats = new Heartbeats(node.name, () -> roster().names(), node.clock);
      next = (int) replica.newestCheckpoint().index() + 1;
    }

    private Roster roster() {
      return requireNonNull(node.disk.roster());
    }

    private boolean isOpen() {
      return readers.get(node.name) == this && !node.isDead();
    }

    void beat() {
      if (isOpen()) {
        send(Links.SERVER, null, cluster.links.latencyMillis());
        node.after(HEARTBEAT_MILLIS, this::beat);
      }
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
      String logHost = logHost();
      if (logHost == null || !isOpen() || !receivesFrom(logHost)) {
        return;
      }
      node.disk.logEnd = Math.max(node.disk.logEnd, end - 1);
      for (; next < end && isOpen() && hasRoom(); next++) {
        Stored record = records.get(next);
        if (type == Type.EXTERNAL) {
          record.heartbeat.accept(heartbeats);
        }
        if (record.entry != null) {
          unapplied.add(next);
          replica.apply(new Position(record.term, next), record.entry);
          node.step();
        }
      }
      readSoon();
    }

    /// Whether the node can take another entry, which it can while fewer than `UNAPPLIED_MAX` are
    /// waiting to be applied. This models a real log, whose thread blocks while the node applies no
    /// entries, as happens in the late stages of startup.
    private boolean hasRoom() {
      unapplied.removeIf(index -> index <= node.disk.appliedIndex() || node.disk.isWitness());
      return unapplied.size() < UNAPPLIED_MAX;
    }

    private boolean receivesFrom(String logHost) {
      if (type == Type.EXTERNAL) {
        return cluster.links.carries(logHost, node.name);
      }
      SimulatedNode leader = cluster.node(logHost);
      if (!election.follows(node, leader)) {
        return false;
      }
      if (leader == node || node.disk.logEnd + 1 >= leader.disk.logStart) {
        return true;
      }
      try {
        replica.fetchCheckpoint(logHost);
      } catch (IOException e) {
        cluster.history.note(node.name, "cannot fetch a checkpoint: " + e);
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
      return false;
    }

    @Override
    public Receipt propose(byte[] entry) {
      String to = type == Type.RAFT ? leader() : Links.SERVER;
      if (to == null) {
        return Receipt.REFUSED;
      }
      if (scheduler.onceIn(entriesPerFault)) {
        send(to, entry, scheduler.random.nextInt(LATE_MILLIS_MAX));
      }
      if (scheduler.onceIn(entriesPerFault) || !cluster.links.carries(node.name, to)) {
        return Receipt.UNKNOWN;
      }
      send(to, entry, cluster.links.latencyMillis());
      return type == Type.RAFT ? Receipt.TAKEN : Receipt.UNKNOWN;
    }

    private void send(String to, byte @Nullable [] entry, int delayMillis) {
      var record = new Stored(0, entry, heartbeats.next());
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
          leader(),
          term(),
          type == Type.RAFT ? new TreeSet<>(voters) : roster().voters(),
          next - 1,
          next - 1);
    }

    @Override
    public Set<String> nonVoters() {
      return new TreeSet<>(nonVoters);
    }

    @Override
    public void requestCheckpoint() {
      if (isOpen()) {
        node.disk.logStart = Math.max(node.disk.logStart, replica.makeCheckpoint().index() + 1);
      }
    }

    @Override
    public void setMembers(List<String> members) {
      if (type == Type.EXTERNAL) {
        return;
      }
      requireLeading();
      Set<String> newVoters = new TreeSet<>(members);
      newVoters.removeIf(member -> !roster().votes(member));
      members.stream().filter(member -> !members().contains(member)).forEach(this::requireCaughtUp);
      if (!election.hasMajority(node, newVoters)) {
        throw new LogException("The new voters have no majority", null);
      }
      voters.clear();
      voters.addAll(newVoters);
      nonVoters.clear();
      members.stream().filter(member -> !newVoters.contains(member)).forEach(nonVoters::add);
      learners.removeAll(members);
      cluster.history.note("log", "has the voters " + voters);
    }

    private void requireCaughtUp(String member) {
      learners.add(member);
      SimulatedNode learner = cluster.node(member);
      if (!election.follows(learner, node)
          || learner.disk.logEnd + 1
              < Math.max(node.disk.logStart, records.size() - CATCH_UP_GAP)) {
        throw new LogException(member + " is still copying the log", null);
      }
    }

    private void requireLeading() {
      if (!isOpen() || !node.name.equals(election.leader())) {
        throw new LogException("This node does not lead", null);
      }
    }

    @Override
    public void transferLeadership(String to) {
      if (type == Type.EXTERNAL) {
        throw new LogException("Only faults change the leader of an external log", null);
      }
      requireLeading();
      if (!election.elect(cluster.node(to))) {
        throw new LogException(to + " has no majority", null);
      }
    }

    @Override
    public void close() {
      readers.remove(node.name, this);
    }
  }
}
