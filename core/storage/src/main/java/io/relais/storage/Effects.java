package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.function.Predicate;

/// The actions that the node must perform after commands have been applied. The applier thread
/// calls these methods in order, so they must not block. Only `flush` may block, if the loops are
/// far behind. The applier calls `flush` after each batch, once the batch is safely stored.
public interface Effects {
  /// A session has a new entry in its queue. If the sequence is [QueueEntry#NOT_QUEUED], the
  /// message is not stored, and only a connected client gets it.
  ///
  /// @param epoch identifies the current claim of the session
  void queued(String clientId, long epoch, QueueEntry entry);

  /// A shared queue has a new entry, or a member has returned an entry to it.
  void offered(SubscriptionFilter filter, QueueEntry entry);

  /// A queue has been created for a shared group.
  ///
  /// @param queue the ID of the queue. If the queue ends and the group gets a new queue, the new
  ///   queue has a different ID
  void sharedQueueBegan(SubscriptionFilter filter, long queue);

  /// The last persistent member of a shared group has left, but messages are waiting in its queue.
  /// The transient members that are connected still get the messages. When those members have left
  /// too, [Command.EndShared] ends the queue.
  ///
  /// @param below the sequence number after the last waiting message
  void sharedQueueOrphaned(SubscriptionFilter filter, long below);

  void sharedQueueEnded(SubscriptionFilter filter);

  /// A message could not be stored for a session.
  void dropped(String clientId, Message message, DropReason reason);

  /// The applier has published a will or a delayed message. It must also be delivered to connected
  /// subscribers that have no queue.
  ///
  /// @param groups the shared groups that already have the message in their queue
  void published(Message message, List<SubscriptionFilter> groups);

  /// A client of another node has published a message. It must be delivered to the connected
  /// subscribers on this node, except for persistent sessions, which have it in their queues.
  ///
  /// @param position the position of the command, which is the same on all nodes
  /// @param chosen the shared groups for which the publisher's node has chosen this node. If no
  ///   member is left here, the message must be passed to another node
  /// @param unknown tests whether a shared group was unknown to the publisher's node. Members of
  ///   such groups on this node get the message
  default void publishedElsewhere(
      long position,
      Message message,
      List<SubscriptionFilter> chosen,
      Predicate<SubscriptionFilter> unknown) {}

  /// A client of this node has published a message, and this node has chosen which nodes deliver it
  /// to the matching shared groups. The message must be tracked until the chosen nodes confirm it,
  /// because they can fail.
  ///
  /// @param position the position of the command, which is the same on all nodes
  /// @param served the groups, each with its chosen node, which can also be this node
  default void entrusted(long position, Message message, List<Command.Served> served) {}

  /// Announces which node sent the commands that cause the following effects. Every node gets these
  /// effects, but only the sending node performs the actions that must happen once per cluster.
  ///
  /// @param node the node that sent the commands
  default void onEntry(String node, boolean isOwn) {}

  /// A connection has lost its session, because another connection has claimed the session or an
  /// operator has ended it. On a single node, the connection has usually ended already. In a
  /// cluster, the connection may be on another node, and must be closed now.
  ///
  /// @param epoch identifies the claim of the connection that lost the session
  void taken(String clientId, long epoch);

  /// A session has ended while its client was disconnected.
  void ended(String clientId);

  /// A user was removed, or the user's groups have changed.
  void userChanged(String username);

  /// A document of this collection was written or removed.
  void documentChanged(String collection);

  /// A stream that clients can replay has changed. The change is already visible in [Streams].
  default void replayStreamsChanged() {}

  /// Whether so many effects are pending that [#flush] must be called before the end of the batch.
  default boolean isFull() {
    return false;
  }

  void flush();

  /// Reports, in a cluster, that the effects of all commands up to this position have been flushed.
  default void applied(long position) {}
}
