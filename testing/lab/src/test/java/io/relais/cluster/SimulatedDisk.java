package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.Verdict;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The data that a simulated node keeps across restarts. Damage to the store's data also affects
/// its checkpoint copy, because on a real disk they share files.
///
/// Owner: the simulation's thread.
public final class SimulatedDisk {
  /// @param tables a copy of the store's data, which is never modified
  record Checkpoint(Position at, HeapTables tables) {
    static Checkpoint none() {
      return new Checkpoint(Position.NONE, new HeapTables());
    }
  }

  HeapTables tables = new HeapTables();
  Position applied = Position.NONE;
  Checkpoint checkpoint = Checkpoint.none();
  List<Milestone> terms = List.of();
  @Nullable Membership membership;
  boolean hasDataSetAside;

  /// The indexes of the first and the last entry of the Raft log on this disk.
  public long logStart;

  public long logEnd = -1;
  public Map<String, InetAddress> addresses = Map.of();
  public boolean isDamaged;
  public boolean isFull;

  /// Returns a disk for a node that already belongs to a cluster, but has no log entries yet.
  public static SimulatedDisk ofMember(String node, Roster roster, String logType) {
    var disk = new SimulatedDisk();
    disk.membership =
        new Membership(Membership.Phase.MEMBER, new UUID(0, 0), node, roster, logType);
    return disk;
  }

  public SimulatedDisk snapshot() {
    var copy = new SimulatedDisk();
    copy.restore(this);
    return copy;
  }

  public void restore(SimulatedDisk snapshot) {
    tables = copyOf(snapshot.tables);
    applied = snapshot.applied;
    checkpoint = snapshot.checkpoint;
    terms = snapshot.terms;
    membership = snapshot.membership;
    hasDataSetAside = snapshot.hasDataSetAside;
    logStart = snapshot.logStart;
    logEnd = snapshot.logEnd;
    addresses = snapshot.addresses;
    isDamaged = snapshot.isDamaged;
  }

  public void erase() {
    restore(new SimulatedDisk());
  }

  void setDataAside() {
    Map<String, InetAddress> savedAddresses = addresses;
    boolean hadData = hasDataSetAside || isDamaged || !applied.equals(Position.NONE);
    Membership former = membership;
    erase();
    addresses = savedAddresses;
    membership = former;
    hasDataSetAside = hadData;
  }

  static HeapTables copyOf(Tables original) {
    var writes = new Writes();
    try (Cursor cursor = original.cursor(new byte[0], new byte[] {-1})) {
      for (; cursor.isValid(); cursor.next()) {
        writes.put(
            new ByteWriter(16).bytes(cursor.key()), new ByteWriter(16).bytes(cursor.value()));
      }
    }
    var copy = new HeapTables();
    if (!writes.isEmpty()) {
      copy.write(writes, true);
    }
    return copy;
  }

  /// Returns the cluster's member list as this node knows it, or null if the node has not found its
  /// cluster yet.
  public @Nullable Roster roster() {
    return membership == null ? null : membership.roster();
  }

  /// Whether the node has created its replicated log, so that it can vote.
  public boolean hasLog() {
    return membership != null && membership.phase() != Membership.Phase.JOINING;
  }

  /// Whether the node has finished joining, and its data is intact.
  public boolean hasGoodData() {
    return !isDamaged && membership != null && membership.phase() == Membership.Phase.MEMBER;
  }

  Verdict inspect() {
    return isWitness()
        ? new Verdict(Verdict.Kind.WITNESS, membership, applied.index(), "It was marked", false)
        : Verdict.intact(membership, applied.index());
  }

  public boolean isWitness() {
    return membership != null && membership.phase() == Membership.Phase.DIFFERING;
  }

  public long appliedIndex() {
    return applied.index();
  }
}
