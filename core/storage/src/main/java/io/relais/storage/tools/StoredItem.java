package io.relais.storage.tools;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.StoredSubscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One thing that a store holds, in a form that does not depend on the layout of the tables.
/// Exports and imports consist of items. [StoreReader] reads them in the order that [StoreWriter]
/// needs: the header first, pooled messages before what refers to them, and after each session or
/// group the entries of its queue.
///
/// Counts, references and the schedule are no items, since they follow from the others.
public sealed interface StoredItem {

  /// How far the state has come. The first item.
  ///
  /// @param format [DataDirectory#FORMAT]
  /// @param position how many commands were applied; epochs of sessions are positions
  /// @param logTimeMillis the log time of the last command; all other times are log time too
  /// @param wallMillis when the last batch was committed; 0: never
  /// @param lastNumber the highest number of a queue, a message or something that is due
  record Header(int format, long position, long logTimeMillis, long wallMillis, long lastNumber)
      implements StoredItem {}

  /// @param incarnation the last that is known
  record Node(String node, long incarnation) implements StoredItem {}

  record User(String username, String passwordHash, List<String> groups) implements StoredItem {
    public User {
      groups = List.copyOf(groups);
    }

    @Override
    public String toString() {
      return "User[" + username + "]"; // no hash in logs
    }
  }

  /// What administrators keep.
  record Document(String collection, String id, String content) implements StoredItem {
    @Override
    public String toString() {
      return "Document[%s, %s]".formatted(collection, id); // it may hold a hash
    }
  }

  /// A message of the [MessagePool].
  ///
  /// @param id what entries and retained messages refer to
  record PooledMessage(long id, Message message) implements StoredItem {}

  /// @param queue its number, which no other has
  /// @param head no entry has a lower sequence
  /// @param next the sequence that the next entry will get
  record QueueBounds(long queue, long head, long next) {}

  /// When something happens to a session.
  ///
  /// @param number tells it from others of the same time
  record Scheduled(long atMillis, long number) {}

  /// @param owedAfter the last topic of those retained messages that were queued for it, empty
  ///   before the first; null: all were, or it gets none. For a replay, its [ReplayPosition]
  record Subscription(StoredSubscription options, @Nullable String owedAfter) {}

  /// A session without the entries of its queue.
  ///
  /// @param owner the node that its client is connected to; null: it is not connected
  /// @param expirySeconds [Command#NEVER]: none
  /// @param sentBelow entries below were sent to an earlier connection
  /// @param deferred the server ended the connection, so the will is dropped if the client comes
  ///   back
  /// @param ended only the will is left
  /// @param receivedIds QoS 2, inbound: between PUBLISH and PUBREL
  /// @param willDueMillis when its retained will was due, if that was put off; otherwise 0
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
  /// @param name the topic, or `#` and the hash of a long one
  record WillTopic(String name, long publishedMillis) implements StoredItem {}

  /// The queue of a shared group.
  record Group(SubscriptionFilter filter, QueueBounds queue) implements StoredItem {}

  /// @param queue the queue of the last session or group before this item
  /// @param released QoS 2: PUBREC came
  /// @param otherPacketId 0: it follows from the sequence
  /// @param from the shared filter whose group it was handed out by; null: none
  /// @param pooledId its message in the pool; 0: it is here
  /// @param message null where it is in the pool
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

  /// @param pooledId its message in the pool; 0: it is here
  /// @param message null where it is in the pool
  /// @param expiryNumber of its due time; 0: it does not expire, or gets a number when written
  record Retained(
      String topic,
      long storedAtMillis,
      long pooledId,
      @Nullable Message message,
      long expiryNumber)
      implements StoredItem {}

  /// A stream that clients can replay, without its messages.
  ///
  /// @param first the offset of its first message
  /// @param nodes the nodes that want it
  record Stream(long id, String name, String filter, long first, List<String> nodes)
      implements StoredItem {}

  /// The next message of the last stream before this item.
  ///
  /// @param arrivalMillis by the system clock
  record Recorded(long storedAtMillis, long arrivalMillis, Message message) implements StoredItem {}

  record Delayed(long number, long dueAtMillis, Message message) implements StoredItem {}

  /// @param filter without `$exclusive/`
  /// @param node where a transient session is connected; null: a persistent session
  record Exclusive(String filter, String clientId, @Nullable String node, long incarnation)
      implements StoredItem {}
}
