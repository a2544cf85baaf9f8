package io.relais.cluster.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/// The view of the connections to other nodes that a node's decision logic needs. [Peers]
/// implements it with sockets, and the simulation implements it without sockets.
///
/// Owner: any thread.
public interface PeerView {
  /// Returns the status reported by each node that responded to its last check, keyed by node name.
  Map<String, Presence> present();

  /// Like [#present], but queries all nodes now. This takes a second or two if one is silent.
  Map<String, Presence> presentNow();

  /// Returns the members whose last response had an incompatible format, each with an error
  /// message. These members are not included in [#present].
  Map<String, String> incompatible();

  /// Queries whichever node is at the given address.
  Presence presenceAt(InetSocketAddress address) throws IOException;

  /// Whether a member has not responded for the given time.
  boolean isSilentFor(String other, Duration time);

  /// Returns the addresses at which the nodes reach each other, as `HOST:PORT`.
  Map<String, String> addresses();

  /// Whether the direct link ([Bus]) to a node is open, and all the initial frames that the node
  /// sends on a new link have arrived.
  boolean isLinked(String other);

  AddressClaims claims();

  /// Requests a cluster change, such as removing a member, from another node, and waits until it is
  /// done.
  ///
  /// @return the reason if the change was refused, otherwise an empty string
  String requestChange(String other, Peers.Change change, String member) throws IOException;

  /// Sends an entry to the leader, but only if that cannot block. Does not wait for the leader's
  /// response. To get the response, call [Peers#sendEntry] with the same entry.
  ///
  /// @return whether the entry was sent
  boolean offerEntry(String leader, byte[] entry);

  /// Aborts a pending [Peers#sendEntry] call, because its target is no longer the leader.
  void cancelEntry(String formerLeader);

  /// Cuts or restores the connections that carry the log. While they are cut, this node neither
  /// receives entries nor votes.
  void pauseLog(boolean isPaused);

  boolean isLogPaused();

  void close();
}
