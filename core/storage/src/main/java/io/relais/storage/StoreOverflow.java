package io.relais.storage;

import io.relais.storage.DurableSubscriptions.Match;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// With `drop-oldest`, makes room at `limits.store-bytes` by dropping the oldest waiting messages
/// of the largest queues. A message that several queues share frees nothing until all of them have
/// dropped it, so they drop it together.
///
/// Owner: the applier.
final class StoreOverflow {
  /// Finding the largest queues means visiting all sessions and subscriptions. If they take more
  /// heap than this, more room is made at once, so that the cost per stored byte stays the same.
  private static final int FEW_SESSIONS_BYTES = 64 << 10;

  private static final int SESSION_BYTES_PER_EXTRA_BYTE = 64;
  private static final int EXTRA_FRACTION = 256; // the most extra room, as a part of the limit

  /// A queue that may lose messages.
  ///
  /// @param session null if the queue belongs to a shared subscription
  /// @param bytes the size of the queue when this record was created
  private record Holder(String owner, Queue queue, @Nullable StoredSession session, long bytes) {
    static Holder of(StoredSession session) {
      return new Holder(session.clientId, session.queue, session, session.queue.bytes());
    }

    static Holder of(SharedQueue group) {
      return new Holder(group.filter.text(), group.queue, null, group.queue.bytes());
    }

    int window() {
      return session == null ? 0 : session.window;
    }

    long sentBelow() {
      return session == null ? 0 : session.sentBelow;
    }
  }

  /// The oldest entry that a queue can drop.
  private record Head(Holder holder, Message message, long pooledId) {}

  private final Usage usage;
  private final QueueLimits limits;
  private final MessagePool pool;
  private final Queues queues;
  private final RetainedMessages retained;
  private final Sessions sessions;
  private final DurableSubscriptions subscriptions;
  private final Effects effects;
  private final Runnable memoryRelief;

  StoreOverflow(
      Usage usage,
      QueueLimits limits,
      MessagePool pool,
      Queues queues,
      RetainedMessages retained,
      Sessions sessions,
      DurableSubscriptions subscriptions,
      Effects effects,
      Runnable memoryRelief) {
    this.usage = usage;
    this.limits = limits;
    this.pool = pool;
    this.queues = queues;
    this.retained = retained;
    this.sessions = sessions;
    this.subscriptions = subscriptions;
    this.effects = effects;
    this.memoryRelief = memoryRelief;
  }

  /// @return whether the message fits now
  boolean makeRoom(Message message) {
    long totalBytes = usage.limits().totalBytes();
    if (retained.bytes() + message.bytes() > totalBytes) {
      return false;
    }
    if (queues.hasGarbage()) {
      // A deleted queue still refers to messages, so dropping may free nothing. Its removal is
      // about to make room.
      return usage.hasRoomForWill(message, 0);
    }
    long extraBytes =
        Math.clamp(
            (usage.sessionBytes() - FEW_SESSIONS_BYTES) / SESSION_BYTES_PER_EXTRA_BYTE,
            0,
            totalBytes / EXTRA_FRACTION);
    // Dropping a retained message frees nothing, and only uncovers the messages behind it.
    dropDownTo(totalBytes - message.bytes() - extraBytes, holder -> !beginsWithRetained(holder));
    if (!usage.hasRoomFor(message)) {
      dropDownTo(totalBytes - message.bytes() - extraBytes, holder -> true);
    }
    return usage.hasRoomFor(message);
  }

  private void dropDownTo(long bytesMax, Predicate<Holder> mayDrop) {
    PriorityQueue<Holder> largestFirst = holders();
    while (usage.messageBytes() > bytesMax && !largestFirst.isEmpty()) {
      Holder largest = largestFirst.remove();
      // A queue that has shrunk meanwhile only takes its new place.
      if (largest.bytes != largest.queue.bytes()
          || (mayDrop.test(largest) && dropOldest(largest))) {
        largestFirst.add(
            new Holder(largest.owner, largest.queue, largest.session, largest.queue.bytes()));
      }
    }
  }

  private boolean beginsWithRetained(Holder holder) {
    Head head = headOf(holder);
    if (head == null || head.pooledId == 0) {
      return false;
    }
    RetainedMessages.Held held = retained.held(head.message.topic(), head.message.topicBytes());
    return held != null && held.pooledId() == head.pooledId;
  }

  private PriorityQueue<Holder> holders() {
    // The name and ID decide between queues of equal size, so that every node drops the same
    // messages.
    var holders =
        new PriorityQueue<Holder>(
            Comparator.comparingLong((Holder holder) -> -holder.bytes)
                .thenComparing(holder -> holder.owner)
                .thenComparingLong(holder -> holder.queue.id));
    for (StoredSession session : sessions.all()) {
      if (!session.queue.gone && session.queue.count() > session.window) {
        holders.add(Holder.of(session));
      }
    }
    for (SharedQueue group : subscriptions.allQueues()) {
      if (group.queue.count() > 0) {
        holders.add(Holder.of(group));
      }
    }
    return holders;
  }

  /// Drops the oldest message of a queue from all queues in which it is the oldest. If another
  /// queue still needs the message and has an older one, drops that one instead.
  ///
  /// @return false if the queue has nothing to drop
  private boolean dropOldest(Holder holder) {
    Head head = headOf(holder);
    if (head == null) {
      return false;
    }
    while (head.pooledId != 0) {
      long id = head.pooledId;
      List<Head> others = otherHeads(head);
      List<Head> same = others.stream().filter(other -> other.pooledId == id).toList();
      // Pooled messages are numbered in the order of their arrival.
      Head older = others.stream().filter(other -> other.pooledId < id).findFirst().orElse(null);
      if (older == null || same.size() + 1 == pool.references(id)) {
        same.forEach(other -> drop(other.holder));
        break;
      }
      head = older;
    }
    drop(head.holder);
    return true;
  }

  /// The heads of the other queues that match a head's message, in the order of the queues' IDs.
  private List<Head> otherHeads(Head head) {
    Targets targets = Targets.of(head.message, List.of(), subscriptions, sessions);
    List<Holder> holders = new ArrayList<>();
    for (Match match : targets.matches()) {
      StoredSession session = Targets.queueing(match, head.message);
      if (session != null) {
        holders.add(Holder.of(session));
      }
    }
    targets.groups().forEach(group -> holders.add(Holder.of(group)));
    holders.sort(Comparator.comparingLong(holder -> holder.queue.id));
    List<Head> heads = new ArrayList<>();
    Queue previous = null; // a session with separate copies matches several times
    for (Holder holder : holders) {
      boolean isOther = holder.queue.id != head.holder.queue.id;
      Head other = isOther && !holder.queue.equals(previous) ? headOf(holder) : null;
      if (other != null) {
        heads.add(other);
      }
      previous = holder.queue;
    }
    return heads;
  }

  private @Nullable Head headOf(Holder holder) {
    QueueEntry entry =
        queues.oldest(
            holder.queue, holder.window(), holder.sentBelow(), limits.sparedIn(holder.session));
    return entry == null
        ? null
        : new Head(holder, entry.message(), queues.pooledId(holder.queue, entry.sequence()));
  }

  private void drop(Holder holder) {
    QueueEntry oldest =
        queues.dropOldest(
            holder.queue, holder.window(), holder.sentBelow(), limits.sparedIn(holder.session));
    if (oldest == null) {
      throw new IllegalStateException("The queue of " + holder.owner + " has lost its head");
    }
    if (holder.session != null) {
      sessions.forgetOrigin(holder.session, oldest.sequence());
    }
    effects.dropped(holder.owner, oldest.message(), DropReason.STORE_FULL);
    memoryRelief.run();
  }
}
