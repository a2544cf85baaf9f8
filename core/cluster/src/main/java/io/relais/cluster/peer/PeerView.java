package io.relais.cluster.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/// What the decisions of a node need from the connections to the others. [Peers] implements it with
/// sockets, and the simulation without.
///
/// Owner: any thread.
public interface PeerView {
  /// What the nodes that answered last time say about themselves, by name.
  Map<String, Presence> present();

  /// Like [#present], but queries all nodes now. This takes a second or two if one is silent.
  Map<String, Presence> presentNow();

  /// The members that answered last time with a format that does not fit, each with a message. They
  /// are not [#present].
  Map<String, String> incompatible();

  /// Queries whichever node has this address.
  Presence presenceAt(InetSocketAddress address) throws IOException;

  /// Whether a member has not answered for this time.
  boolean isSilentFor(String other, Duration time);

  /// Where the nodes reach each other, as `HOST:PORT`.
  Map<String, String> addresses();

  /// Whether the link to a node is open, and what the node sends first on it has arrived.
  boolean isLinked(String other);

  AddressClaims claims();

  /// Requests a change from another node, and waits until it is done.
  ///
  /// @return why it is refused, or an empty string
  String ask(String other, Peers.Change change, String member) throws IOException;

  /// Sends an entry only if that cannot block. [Peers#sendEntry] with the same entry then gives the
  /// receipt.
  boolean offerEntry(String leader, byte[] entry);

  /// Makes [Peers#sendEntry] return, because that node does not lead any more.
  void cancelEntry(String formerLeader);

  /// Cuts or restores the connections that carry the log. While they are cut, this node neither
  /// receives entries nor votes.
  void pauseLog(boolean isPaused);

  boolean isLogPaused();

  void close();
}
