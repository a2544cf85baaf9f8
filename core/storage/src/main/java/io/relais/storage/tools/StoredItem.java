package io.relais.storage.tools;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.StoredSubscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One item of a store's contents, in a form that does not depend on the layout of the tables.
/// Exports and imports consist of items. [StoreReader] reads them in the order that [StoreWriter]
/// needs: the header first, pooled messages before the items that refer to them, and each session
/// or group followed by the entries of its queue.
///
/// Counts, references and the schedule are not items, because they are derived from the other
/// items.
public sealed interface StoredItem {

  /// The first item, which records the progress of the state.
  ///
  /// @param format the store format; see [DataDirectory#FORMAT]
  /// @param position the number of commands that were applied. The epochs of sessions are positions
  /// @param logTimeMillis the log time of the last command. Times in other items are log time too
  /// @param wallMillis when the last batch was committed, or 0 if never
  /// @param lastNumber the highest number assigned to a queue, a message or a scheduled event
  record Header(int format, long position, long logTimeMillis, long wallMillis, long lastNumber)
      implements StoredItem {}

  /// @param incarnation the node's latest known incarnation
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

  /// A document that administrators have stored.
  record Document(String collection, String id, String content) implements StoredItem {
    @Override
    public String toString() {
      return "Document[%s, %s]".formatted(collection, id); // the content may contain a hash
    }
  }

  /// A message in the [MessagePool].
  ///
  /// @param id the ID by which entries and retained messages refer to the message
  record PooledMessage(long id, Message message) implements StoredItem {}

  /// @param queue the queue's unique ID
  /// @param head a lower bound for the sequences of the entries
  /// @param next the sequence that the next entry will get
  record QueueBounds(long queue, long head, long next) {}

  /// A scheduled event of a session.
  ///
  /// @param number distinguishes the event from others that are due at the same time
  record Scheduled(long atMillis, long number) {}

  /// @param owedAfter the topic of the last retained message that was queued for the subscription,
  ///   or an empty string if none has been queued yet. Null if all have been queued, or the
  ///   subscription gets none. For a replay, its [ReplayPosition]
  record Subscription(StoredSubscription options, @Nullable String owedAfter) {}

  /// A session without the entries of its queue.
  ///
  /// @param owner the node that the client is connected to, or null if the client is offline
  /// @param expirySeconds the session expiry interval, or [Command#NEVER]
  /// @param sentBelow entries below this sequence were sent to an earlier connection
  /// @param deferred whether the server closed the connection, so that the will is dropped if the
  ///   client reconnects
  /// @param ended whether the session has ended and only its will is left
  /// @param receivedIds the packet IDs of inbound QoS 2 messages that are between PUBLISH and
  ///   PUBREL
  /// @param willDueMillis when the session's retained will was originally due, if it was deferred;
  ///   otherwise 0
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
      boolean separateCopies)
      implements StoredItem {}

  /// When a client last published a retained message to the topic of a will.
  ///
  /// @param name the topic, or for a long topic `#` followed by its hash
  record WillTopic(String name, long publishedMillis) implements StoredItem {}

  /// The queue of a shared group.
  record Group(SubscriptionFilter filter, QueueBounds queue) implements StoredItem {}

  /// @param queue the ID of the queue, which must belong to the most recent session or group item
  /// @param released whether the client has sent PUBREC for this QoS 2 message
  /// @param otherPacketId the assigned packet ID, or 0 if the packet ID is derived from the
  ///   sequence
  /// @param from the filter of the shared group that the entry came from, or null
  /// @param pooledId the ID of the message in the pool, or 0 if the message is in this item
  /// @param message the message, or null if it is in the pool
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

  /// @param pooledId the ID of the message in the pool, or 0 if the message is in this item
  /// @param message the message, or null if it is in the pool
  /// @param expiryNumber the number of the expiry event in the schedule. 0 if the message does not
  ///   expire, or if the number is to be assigned when the item is written
  record Retained(
      String topic,
      long storedAtMillis,
      long pooledId,
      @Nullable Message message,
      long expiryNumber)
      implements StoredItem {}

  /// A stream that clients can replay, without its messages.
  ///
  /// @param first the offset of the stream's first message
  /// @param nodes the nodes that have requested the stream
  record Stream(long id, String name, String filter, long first, List<String> nodes)
      implements StoredItem {}

  /// The next message of the most recent [Stream] item.
  ///
  /// @param arrivalMillis the arrival time, by the system clock
  record Recorded(long storedAtMillis, long arrivalMillis, Message message) implements StoredItem {}

  record Delayed(long number, long dueAtMillis, Message message) implements StoredItem {}

  /// @param filter the filter without the `$exclusive/` prefix
  /// @param node the node that the holder is connected to if it has a transient session, or null
  ///   for a persistent session
  record Exclusive(String filter, String clientId, @Nullable String node, long incarnation)
      implements StoredItem {}
}
