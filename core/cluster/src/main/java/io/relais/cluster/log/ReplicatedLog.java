package io.relais.cluster.log;

import io.relais.cluster.peer.Bus;
import io.relais.cluster.peer.Receipt;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A log that all nodes of a cluster share. All nodes receive its entries in the same order. An
/// entry appears in the log when it is safe. If the nodes replicate the log themselves
/// ([Consensus]), a majority must have the entry on disk. If an external server stores the log
/// ([ExternalLog]), that server must have it.
///
/// A proposed entry can get lost, or can appear twice. So the sender must recognize its own
/// entries, and resend an entry that does not appear.
public interface ReplicatedLog extends AutoCloseable {
  /// Opens the log of a node.
  interface Source {
    ReplicatedLog open(Replica replica);

    /// Returns the direct links between the nodes that share the log.
    default Bus bus() {
      return Bus.NONE;
    }
  }

  /// The position of an entry. The index defines the order. The term distinguishes entries that
  /// were written for the same index.
  record Position(long term, long index) {
    public static final Position NONE = new Position(0, -1);
  }

  /// Builds the state of a node from the entries of the log. The log calls it from one thread,
  /// except for [#fetchCheckpoint].
  interface Replica {
    /// The newest checkpoint on this node, or [Position#NONE]. The log continues with the entries
    /// after it.
    Position newestCheckpoint();

    /// Applies the next entry. If this throws an exception, the process exits, because a replica
    /// must not skip an entry.
    void apply(Position at, byte[] entry);

    /// Like [#apply], but for an entry in the log's cache. The replica may keep the buffer.
    default void applyCached(Position at, ByteBuffer entry) {
      byte[] copy = new byte[entry.remaining()];
      entry.get(copy);
      apply(at, copy);
    }

    /// Begins to create a checkpoint, without delaying any entries.
    ///
    /// @return the position up to which the log may delete entries, or [Position#NONE] if it may
    ///   delete none
    Position makeCheckpoint();

    /// Downloads the newest checkpoint of another node, because the log no longer has all entries
    /// that this node needs. To continue from the checkpoint, close the log and reopen it. Until
    /// then, the log calls this method repeatedly. May be called from any thread.
    void fetchCheckpoint(String from) throws Exception;
  }

  /// The cluster, as this node sees it.
  ///
  /// @param leader the node that accepts entries, or null if there is currently no leader
  /// @param voters the voting members. An entry is committed when a majority of them has it
  /// @param committed the index of the last entry that a majority has, as far as this node knows
  /// @param given the index of the last entry that was passed to the replica, or that the replica
  ///   does not need
  record Status(
      @Nullable String leader, long term, Set<String> voters, long committed, long given) {}

  Status status();

  /// The status of a log that is stored on a server outside of Relais.
  ///
  /// @param address the location of the log, for use in error and log messages
  /// @param isReplicated see [LogServer#isReplicated]
  /// @param problem why this node currently cannot use the log, or null
  /// @param loss describes what the log had lost when this node started, or null
  record External(
      String address, boolean isReplicated, @Nullable String problem, @Nullable String loss) {}

  /// Returns the status of the external log, or null if the nodes store the log themselves. In that
  /// case, a majority of the nodes must be running.
  default @Nullable External external() {
    return null;
  }

  /// Returns the maximum size of an entry.
  default int entryBytesMax() {
    return 31 << 20;
  }

  /// Whether the log has closed itself. This happens to a joining node if the leader falls silent
  /// before the node has learned that it is a voter.
  default boolean hasClosed() {
    return false;
  }

  /// Returns why the log has closed itself. Returns null while the log is open, and after [#close].
  default @Nullable String closeReason() {
    return null;
  }

  /// Returns the reason if, since the last call, the leader has repeatedly failed to read an entry
  /// for a follower. Otherwise returns null.
  default @Nullable String takeReadFailure() {
    return null;
  }

  /// Returns the node that accepts entries, or null if there is currently no leader. This is fast
  /// enough to call for each entry.
  @Nullable String leader();

  /// Sends an entry to the leader. This can block, so do not call it on an event loop.
  Receipt propose(byte[] entry);

  /// Returns the current term, which changes with each election, even if the same node wins.
  /// Returns 0 if this log has no elections.
  default long term() {
    return 0;
  }

  /// Returns how long this node has recently had to wait for its disk to store entries.
  default Duration diskWait() {
    return Duration.ZERO;
  }

  /// On the leader, returns the members that have been silent for the given time. On other nodes,
  /// returns an empty set.
  Set<String> silent(Duration since);

  /// Makes the replica create a checkpoint, and deletes entries that are no longer needed. May be
  /// called from any thread, and does not block.
  void requestCheckpoint();

  /// Returns the members that receive the log, but never vote.
  default Set<String> nonVoters() {
    return Set.of();
  }

  /// Changes the members of the cluster. Only the leader can do this. Blocks until any new member
  /// has copied the log. From then on the new member votes, unless it was added as a non-voting
  /// member.
  ///
  /// @throws LogException if this node is not the leader, or a majority does not respond
  void setMembers(List<String> members);

  /// Makes another voter the leader, for example before this node stops.
  ///
  /// @throws LogException if the transfer failed, or the other voter has not confirmed it
  void transferLeadership(String to);

  @Override
  void close();
}
