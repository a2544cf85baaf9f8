package io.relais.broker.outbound;

import io.relais.broker.BrokerSettings;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.MessageMemory;
import io.relais.broker.routing.Subscription;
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
import org.jspecify.annotations.Nullable;

/// Messages that wait in memory because the client's in-flight window or socket is full. A
/// non-persistent session keeps all its waiting messages here. A persistent session keeps only QoS
/// 0 messages here, and its other messages wait in its queue in the store. The backlog also keeps
/// the QoS 1 messages of shared subscriptions that a non-persistent session has not acknowledged
/// yet, because these messages are in no queue.
///
/// Owner: the session's loop. Limits: the message and byte limits in [BrokerSettings], and the
/// node's [MessageMemory]. If there is no room, the oldest QoS 0 messages are dropped, and then the
/// oldest others. Messages from the store are spared, because their sources limit them.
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
  /// @param isSpared whether the message was safe in the store before its source added it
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

  private final BrokerSettings settings;
  private final MessageMemory memory;
  private final Loop loop;
  private final String clientId;
  private ArrayDeque<Waiting> qos0Queue = new ArrayDeque<>(0);
  private ArrayDeque<Waiting> qos1And2Queue = new ArrayDeque<>(0);
  private Map<Long, Waiting> unacknowledged = NONE_KEPT; // keyed by sequence
  private long bytes;
  private long qos0EndPosition;
  private long endPosition;
  private boolean isRegistered;

  Backlog(SessionStatus session, BrokerSettings settings, MessageMemory memory) {
    this.settings = settings;
    this.memory = memory;
    this.loop = session.loop();
    this.clientId = session.clientId();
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

  /// @param extraSlots how many messages may wait in excess of the limit
  /// @return false if the message was dropped, because there is no room for it
  boolean add(Waiting waiting, int extraSlots) {
    while (!waiting.isSpared
        && (size() - extraSlots >= settings.limits().queueMessages() || !hasBytesFor(waiting))) {
      if (waiting.bytes() > settings.limits().queueBytes()
          || !(dropOldest(0) || (waiting.qos > 0 && dropOldest(1)))) {
        countDrop(waiting, DropReason.QUEUE_FULL);
        return false;
      }
    }
    Waiting held = hold(waiting);
    while (!memory.makeRoomFor(held.message)) {
      if (held.qos == 0 || !dropOldest(0)) {
        release(held);
        countDrop(waiting, DropReason.QUEUE_FULL);
        return false;
      }
    }
    of(held.qos).add(held);
    if (held.qos > 0) {
      endPosition++;
    } else {
      qos0EndPosition++;
    }
    return true;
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
  /// first, then QoS 0 messages, then QoS 1 and 2 messages, and spared messages last. A message
  /// from the queue of a shared subscription is not dropped but returned to that queue. Any such
  /// messages directly behind it are returned too, so that they keep their order.
  @Override
  public void cutTo(long bytesMax) {
    for (Iterator<Waiting> copies = unacknowledged.values().iterator();
        bytes > bytesMax && copies.hasNext(); ) {
      release(copies.next());
      copies.remove();
    }
    while (bytes > bytesMax) {
      if (!dropOldest(0) && !returnAssigned(0) && !returnAssigned(1) && !dropOldest(1)) {
        countOverflow(remove(isEmpty(0) ? 1 : 0));
      }
    }
  }

  /// Returns messages from the head of the backlog to the shared subscription queues that they came
  /// from.
  ///
  /// @return false if the oldest message is not from such a queue
  private boolean returnAssigned(int qos) {
    int before = size();
    for (Waiting next; (next = oldest(qos)) != null && next.given != null; ) {
      remove(qos);
      GroupMember.of(next.given.member()).returnLater(next.given);
    }
    return size() < before;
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
    // a message of a `$queue` subscription returns to its queue, so it does not count as dropped
    if (waiting.given == null || !waiting.given.isNamed()) {
      loop.dropped(reason, clientId, waiting.message, waiting.qos);
    }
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
    return waiting.with(memory.hold(waiting.message, ENTRY_BYTES));
  }

  private void release(Waiting held) {
    bytes -= held.bytes();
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
