package io.relais.storage.tools;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.OffsetRanges;
import io.relais.storage.SessionRights;
import io.relais.storage.SessionUser;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StoredSubscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One item of a store's contents, in a form that does not depend on the storage layout. Exports
/// and imports consist of items. [StoreReader] reads them in the order that [StoreWriter] needs:
/// the header first, messages that several items share ([PooledMessage]) before the items that
/// refer to them, and each session or shared subscription followed by the entries of its queue.
///
/// There are no items for totals, for the reference counts of messages, or for the schedule of
/// timed events, because an import derives these from the other items.
public sealed interface StoredItem {

  /// The first item, which contains the store's format, counters and clock.
  ///
  /// @param format the store format; see [DataDirectory#FORMAT]
  /// @param position the number of commands that were applied. A session's `epoch` is the number of
  ///   the command that last connected its client, so it cannot exceed this number
  /// @param logTimeMillis the time of the last command on the store's clock, which never runs
  ///   backwards. Times in other items use that clock too
  /// @param wallMillis the system time when the last batch was committed, or 0 if never
  /// @param lastNumber the highest number assigned to a queue, a message or a scheduled event
  record Header(int format, long position, long logTimeMillis, long wallMillis, long lastNumber)
      implements StoredItem {}

  /// @param incarnation the number of the node's latest known run, which increases with every
  ///   restart
  record Node(String node, long incarnation) implements StoredItem {}

  record User(String username, String passwordHash, List<String> groups) implements StoredItem {
    public User {
      groups = List.copyOf(groups);
    }

    @Override
    public String toString() {
      return "User[" + username + "]"; // keeps the hash out of logs
    }
  }

  /// An object that the REST API has stored, such as an account or an API key.
  record Document(String collection, String id, String content) implements StoredItem {
    @Override
    public String toString() {
      // the content may contain a hash of a secret
      return "Document[%s, %s]".formatted(collection, id);
    }
  }

  /// A message in the [MessagePool].
  ///
  /// @param id the ID by which entries and retained messages refer to the message
  record PooledMessage(long id, Message message) implements StoredItem {}

  /// The range of sequence numbers in a queue.
  ///
  /// @param queue the queue's unique ID
  /// @param head no entry has a sequence number below this
  /// @param next the sequence number that the next entry will get
  record QueueBounds(long queue, long head, long next) {}

  /// The time at which a session expires or its will is due.
  ///
  /// @param number distinguishes this event from other scheduled events that are due at the same
  ///   time
  record Scheduled(long atMillis, long number) {}

  /// A subscription of a session.
  ///
  /// @param owedAfter how far the store has got with queuing the retained messages that match the
  ///   subscription: the topic of the last one queued, or an empty string if none has been queued
  ///   yet. Null if all have been queued, or the subscription gets none. For a `$replay`
  ///   subscription, this string instead contains the client's read position ([ReplayPosition])
  record Subscription(StoredSubscription options, @Nullable String owedAfter) {}

  /// A session without the entries of its queue.
  ///
  /// @param owner the node that the client is connected to, or null if the client is offline
  /// @param expirySeconds the session expiry interval, or [Command#NEVER]
  /// @param sentBelow queue entries below this sequence number were sent to an earlier connection
  /// @param deferred whether the will is postponed because the server closed the connection. Such a
  ///   will is deleted if the client reconnects in time
  /// @param ended whether the session has ended and only its will is left
  /// @param receivedIds the packet IDs of inbound QoS 2 messages that are between PUBLISH and
  ///   PUBREL
  /// @param willDueMillis when the session's retained will was originally due, if it was postponed;
  ///   otherwise 0
  /// @param user the user who owns the session or is connected to it, or null if there is none
  record Session(
      String clientId,
      boolean persistent,
      QueueBounds queue,
      long epoch,
      @Nullable String owner,
      long incarnation,
      long expirySeconds,
      int window,
      long sentBelow,
      boolean deferred,
      boolean ended,
      Command.@Nullable StoredWill will,
      @Nullable Scheduled willAt,
      @Nullable Scheduled endAt,
      List<Subscription> subscriptions,
      List<Integer> receivedIds,
      long willDueMillis,
      boolean separateCopies,
      @Nullable SessionUser user,
      SessionRights rights)
      implements StoredItem {}

  /// The time at which a client last published a retained message to a topic that a will also uses.
  /// It keeps a postponed will from replacing a newer message.
  ///
  /// @param name the topic. A long topic is replaced by `#` followed by the topic's hash
  record WillTopic(String name, long publishedMillis) implements StoredItem {}

  /// The queue of a shared subscription.
  ///
  /// @param paused see [Command.PauseQueue]
  record Group(SubscriptionFilter filter, QueueBounds queue, boolean paused)
      implements StoredItem {}

  /// @param queue the ID of the queue, which must belong to the most recent [Session] or [Group]
  ///   item
  /// @param released whether the client has sent PUBREC for this QoS 2 message
  /// @param otherPacketId the assigned packet ID, or 0 if the packet ID is derived from the
  ///   sequence number
  /// @param from the shared subscription or replay that the queue entry came from, or null
  /// @param pooledId the ID of the [PooledMessage] that contains the message, or 0 if the message
  ///   is in this item
  /// @param message the message, or null if `pooledId` refers to it
  record Entry(
      long queue,
      long sequence,
      int qos,
      boolean retain,
      int[] subscriptionIds,
      boolean released,
      int otherPacketId,
      @Nullable SubscriptionFilter from,
      long pooledId,
      @Nullable Message message)
      implements StoredItem {}

  /// @param pooledId the ID of the [PooledMessage] that contains the message, or 0 if the message
  ///   is in this item
  /// @param message the message, or null if `pooledId` refers to it
  /// @param expiryNumber the number of the scheduled event that expires the message. 0 if the
  ///   message does not expire, or if the number is to be assigned when the item is written
  record Retained(
      String topic,
      long storedAtMillis,
      long pooledId,
      @Nullable Message message,
      long expiryNumber)
      implements StoredItem {}

  /// Describes a stream: a stored list of messages that clients can read again with a `$replay`
  /// subscription. The messages follow as separate items.
  ///
  /// @param first the offset of the stream's first message
  /// @param nodes the nodes that have requested the stream
  record Stream(long id, String name, String filter, long first, List<String> nodes)
      implements StoredItem {}

  /// The stream of a data rule or webhook in which messages are waiting. The messages follow as
  /// separate items.
  ///
  /// @param filter the topic filters, one per line
  /// @param first the offset of the first message
  /// @param next the offset that a new message will get
  /// @param gaps the offsets in between that have no message, because no follower needs them
  record Backlog(
      long id,
      String name,
      String filter,
      long first,
      long next,
      OffsetRanges gaps,
      List<Follower> followers)
      implements StoredItem {}

  /// A destination of a [Backlog].
  ///
  /// @param offset the offset of the first message that the follower has not finished
  /// @param nodes the nodes that have requested the follower. Empty if it is paused
  /// @param skipped the offsets that are recorded while it is paused
  record Follower(String name, long offset, List<String> nodes, OffsetRanges skipped) {}

  /// A message of a stream. It belongs to the closest preceding [Stream] or [Backlog] item.
  ///
  /// @param arrivalMillis the arrival time, by the system clock
  record Recorded(long storedAtMillis, long arrivalMillis, Message message) implements StoredItem {}

  /// A message that a sink, bridge or webhook has set aside, see [io.relais.storage.SetAsideList].
  record SetAside(String destination, String mountPoint, SetAsideMessage message)
      implements StoredItem {}

  record Delayed(long number, long dueAtMillis, Message message) implements StoredItem {}

  /// The client that holds an exclusive subscription.
  ///
  /// @param filter the filter without the `$exclusive/` prefix
  /// @param node the node that the client is connected to if its session ends with the connection,
  ///   or null if its session is persistent
  record Exclusive(String filter, String clientId, @Nullable String node, long incarnation)
      implements StoredItem {}
}
