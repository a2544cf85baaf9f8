package io.relais.cluster.log;

import io.relais.cluster.peer.Bus;
import io.relais.cluster.peer.Receipt;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A log that all nodes of a cluster share. All of them get its entries in the same order. An entry
/// appears when it is safe: with a [Consensus] when a majority of the nodes has it on disk, in an
/// [ExternalLog] when the server has it.
///
/// Before that, an entry can get lost, or can appear twice. So the sender must recognize its own
/// entries, and send an entry again if it does not appear.
public interface ReplicatedLog extends AutoCloseable {
  /// Opens the log of a node.
  interface Source {
    ReplicatedLog open(Replica replica);

    /// The links between the same nodes.
    default Bus bus() {
      return Bus.NONE;
    }
  }

  /// The position of an entry. The index gives the order. The term tells entries apart that were
  /// written for the same index.
  record Position(long term, long index) {
    public static final Position NONE = new Position(0, -1);
  }

  /// Builds the state of a node from the entries of the log. The log calls it from one thread,
  /// except for [#fetchCheckpoint].
  interface Replica {
    /// The newest checkpoint on this node, or [Position#NONE]. The log continues with the entries
    /// after it.
    Position newestCheckpoint();

    /// Applies the next entry. If this throws an exception, the process ends, because a replica
    /// must not skip an entry.
    void apply(Position at, byte[] entry);

    /// The same for an entry in the log's cache. The replica may keep the buffer.
    default void applyCached(Position at, ByteBuffer entry) {
      byte[] copy = new byte[entry.remaining()];
      entry.get(copy);
      apply(at, copy);
    }

    /// Begins to create a checkpoint. No entry waits for it.
    ///
    /// @return the log may delete the entries up to this one; [Position#NONE]: none
    Position makeCheckpoint();

    /// Downloads the newest checkpoint of another node, because the log no longer has all entries
    /// that this node needs. To continue with the checkpoint, close the log and open it again.
    /// Until then, the log calls this again and again. Any thread.
    void fetchCheckpoint(String from) throws Exception;
  }

  /// The cluster, as this node sees it.
  ///
  /// @param leader accepts entries; null: there is no leader now
  /// @param voters a majority of them must have an entry
  /// @param committed the index of the last entry that a majority has, as far as this node knows
  /// @param given the index of the last entry that the replica has, or does not need
  record Status(
      @Nullable String leader, long term, Set<String> voters, long committed, long given) {}

  Status status();

  /// A log that a server outside of Relais keeps.
  ///
  /// @param address where it is, for messages
  /// @param isReplicated see [LogServer#isReplicated]
  /// @param problem why this node cannot use it now, or null
  /// @param loss what it had lost when this node started, or null
  record External(
      String address, boolean isReplicated, @Nullable String problem, @Nullable String loss) {}

  /// Null if the nodes keep the log themselves. Then a majority of them must run.
  default @Nullable External external() {
    return null;
  }

  /// The size of the largest entry that the log takes.
  default int entryBytesMax() {
    return 31 << 20;
  }

  /// A log closes itself if the leader falls silent before this node has learned that it votes.
  default boolean hasClosed() {
    return false;
  }

  /// Why the log has closed itself. Null while it is open, and after [#close].
  default @Nullable String closeReason() {
    return null;
  }

  /// Why the leader has repeatedly failed to read an entry for a follower, since the last call.
  /// Null if it has not.
  default @Nullable String takeReadFailure() {
    return null;
  }

  /// The node that accepts entries; null: there is no leader now. This is fast enough to call for
  /// each entry.
  @Nullable String leader();

  /// Sends an entry to the leader. This can block, so do not call it on an event loop.
  Receipt propose(byte[] entry);

  /// Changes with each election, also if the same node wins. 0: this log has no elections.
  default long term() {
    return 0;
  }

  /// How long this node has lately waited for its disk to take entries.
  default Duration diskWait() {
    return Duration.ZERO;
  }

  /// On the leader: the members that it has not heard from for this time. On other nodes: empty.
  Set<String> silent(Duration since);

  /// Tells the replica to create a checkpoint, and deletes entries that are no longer needed. Any
  /// thread. Does not wait for it.
  void requestCheckpoint();

  /// The members that get the log, but never vote.
  default Set<String> nonVoters() {
    return Set.of();
  }

  /// Changes the members of the cluster. Only the leader can do this. It returns when a new member
  /// has copied the log. From then on that member votes, if the roster says so.
  ///
  /// @throws LogException if this node is not the leader, or a majority does not answer
  void setMembers(List<String> members);

  /// Makes another voter the leader, for example before this node stops.
  ///
  /// @throws LogException if this did not work, or the other voter has not confirmed it
  void transferLeadership(String to);

  @Override
  void close();
}
