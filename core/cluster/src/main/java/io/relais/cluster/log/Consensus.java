package io.relais.cluster.log;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.LogLinks;
import io.relais.cluster.peer.NodeTls;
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

/// Lets the nodes of a cluster keep their log themselves. A plugin provides it.
public interface Consensus {
  /// @param cluster whose log this is; nodes of another one are not heard
  /// @param node the name of this node
  /// @param folder where the log is stored
  /// @param bind the address where this node listens while a member has a version without
  ///   [LogLinks]
  /// @param addresses the same of all nodes that can be members, including this one
  /// @param votes whether a member is meant to vote
  /// @param tls null: the connections between the nodes are not encrypted
  /// @param founders the members that vote if there is no log yet. Empty if this node joins a
  ///   cluster or has lost its log. An empty log accepts any leader, so with a vote it could elect
  ///   one that lacks acknowledged entries
  /// @param election how long the others wait for a silent leader, at least
  /// @param courier sends an entry to the leader if that is another node. It gets the leader's name
  ///   and the entry
  record Settings(
      UUID cluster,
      String node,
      Path folder,
      InetSocketAddress bind,
      Supplier<Map<String, InetSocketAddress>> addresses,
      Predicate<String> votes,
      @Nullable NodeTls tls,
      List<String> founders,
      Duration election,
      BiFunction<String, byte[], Receipt> courier,
      LogLinks links) {}

  /// The log of a member, with what the node tells it about the others.
  interface Log extends ReplicatedLog {
    /// Adds an entry.
    ///
    /// @return false if this node is not the leader, is not ready yet, or has no majority
    boolean append(byte[] entry);

    /// Connects to a node again, because its name has another IP address now.
    void reconnect(String node);

    /// A node answers again. Does not wait.
    void onBack(String node);

    /// A node does not answer, so it cannot be given entries. Does not wait.
    void onUnreachable(String node);
  }

  /// What a node's other files say about its log. An index of -1 stands for no entry.
  ///
  /// @param checkpoint the last entry in the newest checkpoint
  /// @param resumesAfter the last entry in the data that the node continues with
  /// @param applied an entry that the node has certainly applied
  record Expected(long checkpoint, long resumesAfter, long applied) {}

  /// The files of a log that is not open. Reading them needs no leader, and changes nothing.
  interface StoredLog {
    /// The index up to which the entries are known to be committed; -1: none is.
    long committed() throws IOException;

    /// Checks that the log has every entry that the node needs or is known to have stored, and a
    /// record of its votes. An incomplete end after these entries is not damage.
    ///
    /// @param expected null: the entries are obsolete, because a downloaded checkpoint replaces
    ///   them
    /// @param hasJoined whether the node has finished a start with this log
    /// @throws LogException if the log is damaged
    /// @throws IOException if a file cannot be read
    void check(@Nullable Expected expected, boolean hasJoined) throws IOException;

    /// Passes on entries in their order, until one is damaged or missing.
    ///
    /// @param after the index before the first one
    /// @param last the index of the last one, at most
    /// @return the index that it has reached, also with entries that only the log itself needs
    long read(long after, long last, BiConsumer<Position, byte[]> consumer) throws IOException;
  }

  /// Opens the log, and starts to pass its entries to the replica.
  ///
  /// @param failed called if the log cannot continue. The process must then end at once
  /// @throws LogException if the log cannot be opened
  Log open(Settings settings, ReplicatedLog.Replica replica, Consumer<Throwable> failed);

  /// @param folder as in [Settings]
  StoredLog stored(Path folder, UUID cluster);

  /// Deletes all entries of a closed log. The record of votes stays.
  void empty(Path folder) throws IOException;
}
