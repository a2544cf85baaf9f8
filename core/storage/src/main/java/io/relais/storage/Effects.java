package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.function.Predicate;

/// The actions that the node must perform after the store has applied commands. The applier calls
/// these methods in order, so they must not block. Only `flush` may block, if the loops are far
/// behind. `flush` is called after each batch of commands, once the batch is safely stored.
public interface Effects {
  /// A session has a new entry in its queue. If the entry's sequence number is
  /// [QueueEntry#NOT_QUEUED], the message is not stored, and only a connected client gets it.
  ///
  /// @param epoch identifies the connection that owns the session
  void queued(String clientId, long epoch, QueueEntry entry);

  /// The queue of a shared subscription has a new entry, or has got an entry back from a
  /// subscriber.
  void offered(SubscriptionFilter filter, QueueEntry entry);

  /// A [Command.PutBack], or a session that leaves, is returning messages to the queue of a shared
  /// subscription.
  ///
  /// @param isContinued whether earlier messages will follow, which must be delivered first
  default void putBack(SubscriptionFilter filter, boolean isContinued) {}

  /// A queue has been created for a shared subscription.
  ///
  /// @param queue the ID of the queue. If the queue is deleted and later created again, it gets a
  ///   different ID
  void sharedQueueBegan(SubscriptionFilter filter, long queue);

  /// The last persistent session has left a shared subscription, but messages are waiting in the
  /// subscription's queue. The connected subscribers with non-persistent sessions still get the
  /// messages. When those subscribers have left too, [Command.EndShared] deletes the queue.
  ///
  /// @param below the sequence number after the last waiting message
  void sharedQueueOrphaned(SubscriptionFilter filter, long below);

  void sharedQueueEnded(SubscriptionFilter filter);

  /// A message could not be stored for a session.
  void dropped(String clientId, Message message, DropReason reason);

  /// The store has published a will or a delayed message. It must also be delivered to connected
  /// subscribers that have no queue.
  ///
  /// @param groups the shared subscriptions that already have the message in their queue
  void published(Message message, List<SubscriptionFilter> groups);

  /// A client of another node has published a message. It must be delivered to the connected
  /// subscribers on this node, except for persistent sessions, which have it in their queues.
  ///
  /// @param position the sequence number of the command, which is the same on all nodes
  /// @param chosen the shared subscriptions for which the publisher's node has chosen this node. If
  ///   such a subscription has no subscriber left here, the message must be passed to another node
  /// @param unknown tests whether a shared subscription was unknown to the publisher's node. If so,
  ///   its subscribers on this node get the message
  default void publishedElsewhere(
      long position,
      Message message,
      List<SubscriptionFilter> chosen,
      Predicate<SubscriptionFilter> unknown) {}

  /// A client of this node has published a message, and this node has chosen which nodes deliver it
  /// to the matching shared subscriptions. The message must be tracked until the chosen nodes
  /// confirm it, because they can fail.
  ///
  /// @param position the sequence number of the command, which is the same on all nodes
  /// @param served the shared subscriptions, each with its chosen node, which can also be this node
  default void entrusted(long position, Message message, List<Command.Served> served) {}

  /// Announces which node sent the commands that cause the following calls to this interface. Every
  /// node gets these calls, but only the sending node performs the actions that must happen once
  /// per cluster.
  ///
  /// @param node the node that sent the commands
  default void onEntry(String node, boolean isOwn) {}

  /// A connection has lost its session, because another connection has taken over the session or an
  /// operator has ended it. On a single node, the connection has usually ended already. In a
  /// cluster, the connection may be on another node, and must be closed now.
  ///
  /// @param epoch identifies the connection that lost the session
  void taken(String clientId, long epoch);

  /// A session has ended while its client was disconnected.
  void ended(String clientId);

  /// A user was removed, or the user's password or groups have changed.
  void userChanged(String username);

  /// A stored object of this collection, such as an account or an API key, was written or removed.
  void documentChanged(String collection);

  /// A message log that `$replay` subscriptions read has changed. The change is already visible in
  /// [Streams].
  default void replayStreamsChanged() {}

  /// Whether so many actions are pending that [#flush] must be called before the current batch of
  /// commands ends.
  default boolean isFull() {
    return false;
  }

  void flush();

  /// Reports, in a cluster, that the actions for all commands up to the sequence number `position`
  /// have been flushed.
  default void applied(long position) {}
}
