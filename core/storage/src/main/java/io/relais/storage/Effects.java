package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.function.Predicate;

/// What the node must do after commands were applied. The applier's thread calls these methods in
/// order, so they must not block. Only `flush` may wait, if the loops are far behind. After each
/// batch, when it is stored safely, it calls `flush`.
public interface Effects {
  /// A session has a new entry in its queue. If the sequence is [QueueEntry#NOT_QUEUED], the
  /// message is not stored, and only a connected client gets it.
  ///
  /// @param epoch identifies the current claim of the session
  void queued(String clientId, long epoch, QueueEntry entry);

  /// A shared queue has a new entry, or one that a member has returned.
  void offered(SubscriptionFilter filter, QueueEntry entry);

  /// A shared group has a queue from now on.
  ///
  /// @param queue its ID. If the queue ends and the group gets a new one, that has another ID
  void sharedQueueBegan(SubscriptionFilter filter, long queue);

  /// The last persistent member of a shared group has left, but messages are waiting. The connected
  /// members still get them. When these have left too, [Command.EndShared] ends the queue.
  ///
  /// @param below the sequence after the last waiting message
  void sharedQueueOrphaned(SubscriptionFilter filter, long below);

  void sharedQueueEnded(SubscriptionFilter filter);

  /// A message could not be stored for a session.
  void dropped(String clientId, Message message, DropReason reason);

  /// The applier has published a message: a will, or a delayed message. Connected subscribers
  /// without a queue must get it too.
  ///
  /// @param groups the shared groups that have it in their queue
  void published(Message message, List<SubscriptionFilter> groups);

  /// A client of another node has published a message. Connected subscribers on this node must get
  /// it, apart from persistent sessions, which have it in their queues.
  ///
  /// @param position of the command, which is the same on all nodes
  /// @param chosen the shared groups for which that node has chosen this one. If no member is left
  ///   here, another node must get the message
  /// @param unknown whether that node did not know a shared group. Members on this node get it
  default void publishedElsewhere(
      long position,
      Message message,
      List<SubscriptionFilter> chosen,
      Predicate<SubscriptionFilter> unknown) {}

  /// A client of this node has published a message, and this node has chosen others for members of
  /// shared groups.
  ///
  /// @param position of the command, which is the same on all nodes
  /// @param served the groups, each with the chosen node, which can be this one
  default void entrusted(long position, Message message, List<Command.Served> served) {}

  /// Whether the next effects come from commands of this node. If not, another node does what must
  /// happen only once in a cluster.
  ///
  /// @param node has sent the commands
  default void onEntry(String node, boolean isOwn) {}

  /// A connection has lost its session, because another one has claimed it or an operator has ended
  /// it. On a single node, the connection has usually ended before. In a cluster, it may be on
  /// another node, and must end now.
  ///
  /// @param epoch identifies the claim of this connection
  void taken(String clientId, long epoch);

  /// A session has ended while its client was disconnected.
  void ended(String clientId);

  /// A user was removed, or has other groups.
  void userChanged(String username);

  /// A document of this collection was written or removed.
  void documentChanged(String collection);

  /// A stream that clients can replay has changed, and [Streams] already shows that.
  default void replayStreamsChanged() {}

  /// Whether so much waits for [#flush] that it must be called before the end of the batch.
  default boolean isFull() {
    return false;
  }

  void flush();

  /// In a cluster: the effects of all commands up to this position have been flushed.
  default void applied(long position) {}
}
