package io.relais.broker.outbound;

import io.relais.broker.loop.Loop;
import io.relais.broker.loop.MessageMemory;
import io.relais.broker.routing.Subscription;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.QueueFull;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Messages that wait in memory because the client's in-flight window or socket is full. A
/// non-persistent session keeps all its waiting messages here. A persistent session keeps only QoS
/// 0 messages here, and its other messages wait in its queue in the store. The backlog also keeps
/// the QoS 1 messages of shared subscriptions that a non-persistent session has not acknowledged
/// yet, because these messages are in no queue.
///
/// Owner: the session's loop. Limits: the message and byte limits in [BrokerSettings], and the
/// node's [MessageMemory]. If there is no room, the oldest QoS 0 messages are dropped. Then the
/// newest others are dropped, which leaves no gap and ends the session (see [Overflow]). With
/// `queue-full: drop-oldest`, the oldest are dropped instead, and the session continues. Messages
/// from the store are spared, because their sources limit them.
final class Backlog implements MessageMemory.Backlog {
  private static final long ENTRY_BYTES = 48;

  /// The initial value of `unacknowledged`. Most sessions have no shared subscription, so they all
  /// use this empty map instead of allocating their own.
  private static final Map<Long, Waiting> NONE_KEPT = Collections.emptyMap();

  /// A waiting message.
  ///
  /// @param member the shared subscription member that was chosen for the message, or null if the
  ///   message came through a normal subscription
  /// @param given the entry in a shared subscription's queue that the message came from, or null
  /// @param sinceMillis when the message started to wait, on the store's clock
  /// @param behind the end of the waiting QoS 1 and 2 messages when this message arrived
  /// @param position see [Turns.Line]
  /// @param isSpared whether the message was safe in the store before its source added it, or had
  ///   already been accepted for another member of its shared subscription
  record Waiting(
      Message message,
      int qos,
      boolean retain,
      int[] ids,
      @Nullable Subscription member,
      @Nullable AssignedEntry given,
      long sinceMillis,
      long behind,
      long position,
      boolean isSpared) {

    private long bytes() {
      return message.bytes() + ENTRY_BYTES;
    }

    private Waiting with(Message equal) {
      return equal == message
          ? this
          : new Waiting(
              equal, qos, retain, ids, member, given, sinceMillis, behind, position, isSpared);
    }
  }

  private final Outbound outbound;
  private final BrokerSettings settings;
  private final MessageMemory memory;
  private final Loop loop;
  private final String clientId;
  private ArrayDeque<Waiting> qos0Queue = new ArrayDeque<>(0);
  private ArrayDeque<Waiting> qos1And2Queue = new ArrayDeque<>(0);
  private Map<Long, Waiting> unacknowledged = NONE_KEPT; // keyed by sequence
  private long bytes;
  private int sparedMessages;
  private long sparedBytes;
  private long qos0EndPosition;
  private long endPosition;
  private boolean isRegistered;

  Backlog(Outbound outbound, BrokerSettings settings, MessageMemory memory) {
    this.outbound = outbound;
    this.settings = settings;
    this.memory = memory;
    this.loop = outbound.session().loop();
    this.clientId = outbound.clientId();
  }

  int size() {
    return qos0Queue.size() + qos1And2Queue.size();
  }

  /// Whether the backlog has as many messages as the limit allows.
  boolean isAtLimit() {
    return size() >= settings.limits().queueMessages();
  }

  /// Whether a message with this QoS can be sent without overtaking others.
  boolean isEmpty(int qos) {
    return of(qos).isEmpty();
  }

  /// Returns the position of the oldest message with this QoS. See [Turns.Line].
  long firstPosition(int qos) {
    Waiting oldest = oldest(qos);
    return oldest == null ? endPosition(qos) : oldest.position;
  }

  /// The position that the next message with this QoS gets.
  long endPosition(int qos) {
    return qos == 0 ? qos0EndPosition : endPosition;
  }

  private ArrayDeque<Waiting> of(int qos) {
    return qos == 0 ? qos0Queue : qos1And2Queue;
  }

  /// Whether the operator has asked to drop old QoS 1 and 2 messages from a full backlog.
  boolean dropsOldest() {
    return settings.limits().queueFull() == QueueFull.DROP_OLDEST;
  }

  /// @param extraSlots how many messages may wait in excess of the limit
  /// @return the limit that leaves no room for the message, or null if the message was added
  Overflow.@Nullable Limit add(Waiting waiting, int extraSlots) {
    while (!waiting.isSpared && !hasRoomFor(waiting, extraSlots)) {
      if (waiting.bytes() > settings.limits().queueBytes()
          || !(dropOldest(0) || (waiting.qos > 0 && dropsOldest() && dropOldest(1)))) {
        return Overflow.Limit.SESSION;
      }
    }
    Waiting held = hold(waiting);
    while (!memory.makeRoomFor(held.message)) {
      if (held.qos == 0 || !dropOldest(0)) {
        release(held);
        return Overflow.Limit.NODE;
      }
    }
    of(held.qos).add(held);
    if (held.qos > 0) {
      endPosition++;
    } else {
      qos0EndPosition++;
    }
    return null;
  }

  private boolean hasRoomFor(Waiting waiting, int extraSlots) {
    int messagesMax = settings.limits().queueMessages();
    if (size() - extraSlots < messagesMax && hasBytesFor(waiting)) {
      return true;
    }
    // Spared messages must not end the session of a client that keeps up with its other messages.
    return !dropsOldest()
        && size() - extraSlots - sparedMessages < messagesMax
        && bytes - sparedBytes + waiting.bytes() <= settings.limits().queueBytes();
  }

  /// @return false if no message with this QoS is waiting, or all are spared
  private boolean dropOldest(int qos) {
    for (Iterator<Waiting> line = of(qos).iterator(); line.hasNext(); ) {
      Waiting oldest = line.next();
      if (!oldest.isSpared) {
        line.remove();
        release(oldest);
        countOverflow(oldest);
        return true;
      }
    }
    return false;
  }

  private void countOverflow(Waiting dropped) {
    countDrop(dropped, dropped.qos == 0 ? DropReason.SLOW_CONSUMER : DropReason.QUEUE_FULL);
  }

  @Override
  public long bytes() {
    return bytes;
  }

  /// Frees memory until at most `bytesMax` bytes remain. Drops the copies kept for redelivery
  /// first, and then QoS 0 messages. Next, it returns all messages that came from the queues of
  /// shared subscriptions, so that they keep their order. QoS 1 and 2 messages are dropped last.
  @Override
  public void cutTo(long bytesMax) {
    for (Iterator<Waiting> copies = unacknowledged.values().iterator();
        bytes > bytesMax && copies.hasNext(); ) {
      release(copies.next());
      copies.remove();
    }
    boolean hasQos0 = true;
    while (bytes > bytesMax && hasQos0) {
      hasQos0 = dropOldest(0);
    }
    if (bytes > bytesMax && sparedMessages > 0) {
      for (Waiting job : removeAll(waiting -> outbound.groupMember().hasQueueFor(waiting))) {
        outbound.groupMember().returnToQueue(job);
      }
    }
    while (bytes > bytesMax) {
      if (dropsOldest() && dropOldest(1)) {
        continue;
      }
      if (dropsOldest() || !isEmpty(0)) {
        countOverflow(remove(isEmpty(0) ? 1 : 0));
      } else {
        Waiting newest = qos1And2Queue.removeLast();
        release(newest);
        outbound.onOverflow(Overflow.Limit.NODE);
        countOverflow(newest);
      }
    }
  }

  /// Returns the waiting QoS 1 and 2 messages, oldest first.
  Collection<Waiting> qos1And2() {
    return Collections.unmodifiableCollection(qos1And2Queue);
  }

  /// Removes and returns the matching QoS 1 and 2 messages, oldest first.
  List<Waiting> removeAll(Predicate<Waiting> matches) {
    List<Waiting> removed = new ArrayList<>();
    for (int left = qos1And2Queue.size(); left > 0; left--) {
      Waiting next = qos1And2Queue.remove();
      (matches.test(next) ? removed : qos1And2Queue).add(next);
    }
    removed.forEach(this::release);
    return removed;
  }

  /// Replaces the collections to free their memory, because an `ArrayDeque` never shrinks.
  @Override
  public void onUnregistered() {
    isRegistered = false;
    qos0Queue = new ArrayDeque<>(0);
    qos1And2Queue = new ArrayDeque<>(0);
    unacknowledged = NONE_KEPT;
  }

  private void countDrop(Waiting waiting, DropReason reason) {
    loop.dropped(reason, clientId, waiting.message, waiting.qos);
  }

  private boolean hasBytesFor(Waiting waiting) {
    return bytes + waiting.bytes() <= settings.limits().queueBytes();
  }

  private Waiting hold(Waiting waiting) {
    if (!isRegistered) {
      isRegistered = true;
      memory.register(this);
    }
    bytes += waiting.bytes();
    if (waiting.isSpared) {
      sparedMessages++;
      sparedBytes += waiting.bytes();
    }
    return waiting.with(memory.hold(waiting.message, ENTRY_BYTES));
  }

  private void release(Waiting held) {
    bytes -= held.bytes();
    if (held.isSpared) {
      sparedMessages--;
      sparedBytes -= held.bytes();
    }
    memory.release(held.message, ENTRY_BYTES);
  }

  /// Removes and returns the oldest QoS 0 message if `qos` is 0, and otherwise the oldest QoS 1 or
  /// 2 message. Such a message must exist.
  Waiting remove(int qos) {
    Waiting oldest = of(qos).remove();
    release(oldest);
    return oldest;
  }

  @Nullable Waiting oldest(int qos) {
    return of(qos).peek();
  }

  /// Keeps a message that was sent through a shared subscription, so that it can be redelivered to
  /// another subscriber. If the backlog is full and has no QoS 0 messages, the message is not kept,
  /// and is lost if this client leaves.
  void keep(long sequence, Waiting sent) {
    while (!hasBytesFor(sent) || memory.isFull()) {
      if (!dropOldest(0)) {
        return;
      }
    }
    if (unacknowledged == NONE_KEPT) {
      unacknowledged = new LinkedHashMap<>();
    }
    unacknowledged.put(sequence, hold(sent));
  }

  void onAcknowledged(long sequence) {
    Waiting sent = unacknowledged == NONE_KEPT ? null : unacknowledged.remove(sequence);
    if (sent != null) {
      release(sent);
    }
  }

  /// Empties the backlog when the session ends.
  ///
  /// @return for each shared subscription, the messages that its other members should get, in order
  Map<SubscriptionFilter, List<Message>> end() {
    Map<SubscriptionFilter, List<Message>> unsent = new LinkedHashMap<>(0);
    for (Collection<Waiting> queue : List.of(qos0Queue, unacknowledged.values(), qos1And2Queue)) {
      for (Waiting waiting : queue) {
        release(waiting);
        if (waiting.given != null) {
          waiting.given.ticket().giveBack();
        } else if (waiting.member != null) {
          SubscriptionFilter filter = waiting.member.stored.filter();
          unsent.computeIfAbsent(filter, absent -> new ArrayList<>()).add(waiting.message);
        } else {
          loop.dropped(DropReason.SESSION_ENDED, clientId, waiting.message, waiting.qos);
        }
      }
      queue.clear();
    }
    return unsent;
  }
}
