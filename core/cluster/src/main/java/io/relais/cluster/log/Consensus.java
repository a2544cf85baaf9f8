package io.relais.cluster.log;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.LogLinks;
import io.relais.cluster.peer.Receipt;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A consensus protocol that lets the nodes of a cluster replicate the log among themselves. A
/// plugin provides the implementation.
public interface Consensus {
  /// The settings of one node's log.
  ///
  /// @param cluster the ID of the cluster. Messages from nodes of other clusters are ignored
  /// @param node the name of this node
  /// @param folder where the log is stored
  /// @param addresses the addresses of all nodes that can be members, including this one
  /// @param votes tests whether a member should be a voter
  /// @param founders the members that vote if there is no log yet. Empty if this node joins a
  ///   cluster or has lost its log. Such a node must not vote, because with an empty log it accepts
  ///   any candidate, and could elect a leader that lacks acknowledged entries
  /// @param election the minimum time that the other nodes wait for a silent leader
  /// @param courier sends an entry to the leader if the leader is another node. Its arguments are
  ///   the leader's name and the entry
  record Settings(
      UUID cluster,
      String node,
      Path folder,
      Supplier<Map<String, InetSocketAddress>> addresses,
      Predicate<String> votes,
      List<String> founders,
      Duration election,
      BiFunction<String, byte[], Receipt> courier,
      LogLinks links) {}

  /// One node's copy of the replicated log. The node also uses this interface to report changes in
  /// the reachability of other nodes.
  interface Log extends ReplicatedLog {
    /// Adds an entry.
    ///
    /// @return false if this node is not the leader, is not ready yet, or has no majority
    boolean append(byte[] entry);

    /// Reconnects to a node, because its host name now resolves to a different IP address.
    void reconnect(String node);

    /// Reports that a node is reachable again. Does not block.
    void onBack(String node);

    /// Reports that a node is unreachable, so entries cannot be sent to it. Does not block.
    void onUnreachable(String node);
  }

  /// What the log must contain, according to the node's other files. An index of -1 means no entry.
  ///
  /// @param checkpoint the last entry in the newest checkpoint
  /// @param resumesAfter the last entry in the data from which the node resumes
  /// @param applied an entry that the node is known to have applied
  record Expected(long checkpoint, long resumesAfter, long applied) {}

  /// The files of a log that is not open. Reading them needs no leader, and changes nothing.
  interface StoredLog {
    /// Returns the index up to which entries are known to be committed, or -1 if no entry is.
    long committed() throws IOException;

    /// Checks that the log has every entry that the node needs or is known to have stored, and a
    /// record of the node's votes. A partly written entry after those entries does not count as
    /// damage.
    ///
    /// @param expected the entries to check for, or null if the entries are obsolete because a
    ///   downloaded checkpoint replaces them
    /// @param hasJoined whether the node has ever completed startup with this log
    /// @throws LogException if the log is damaged
    /// @throws IOException if a file cannot be read
    void check(@Nullable Expected expected, boolean hasJoined) throws IOException;

    /// Passes the entries to the consumer in order, and stops at the first damaged or missing
    /// entry.
    ///
    /// @param after the index that precedes the first entry to read
    /// @param last the highest index to read
    /// @return the last index reached, counting the log's internal entries too
    long read(long after, long last, BiConsumer<Position, byte[]> consumer) throws IOException;
  }

  /// Opens the log, and starts to pass its entries to the replica.
  ///
  /// @param failed called if the log cannot continue. The process must then exit immediately
  /// @throws LogException if the log cannot be opened
  Log open(Settings settings, ReplicatedLog.Replica replica, Consumer<Throwable> failed);

  /// Gives access to the files of a log that is not open.
  ///
  /// @param folder the log's folder, as in [Settings]
  StoredLog stored(Path folder, UUID cluster);

  /// Deletes all entries of a closed log, but keeps the record of how this node has voted in
  /// elections.
  void empty(Path folder) throws IOException;
}
