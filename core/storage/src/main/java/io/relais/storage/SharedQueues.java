package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The queues of shared groups. A group gets a queue when its first persistent member joins.
/// Entries move from the group's queue into the members' queues, and move back if a member leaves
/// before acknowledging them. Named queues are created and deleted by dedicated commands.
///
/// Owner: the applier.
final class SharedQueues {
  private static final long LEFT_READ_BYTES = 64 << 20;

  private final Batch batch;
  private final Progress progress;
  private final Queues queues;
  private final Sessions sessions;
  private final DurableSubscriptions subscriptions;
  private final Effects effects;
  private final Usage usage;
  private final Runnable memoryRelief;
  private final Map<String, SharedQueue> named = new TreeMap<>(); // keyed by filter
  private final Map<Long, SharedQueue> all = new TreeMap<>(); // keyed by queue ID

  /// @param memoryRelief runs after each entry that is returned from a member's queue to its group,
  ///   to limit the memory that one command uses
  SharedQueues(
      Batch batch,
      Progress progress,
      Usage usage,
      Queues queues,
      Sessions sessions,
      DurableSubscriptions subscriptions,
      Effects effects,
      Runnable memoryRelief) {
    this.batch = batch;
    this.progress = progress;
    this.usage = usage;
    this.queues = queues;
    this.sessions = sessions;
    this.subscriptions = subscriptions;
    this.effects = effects;
    this.memoryRelief = memoryRelief;
  }

  /// Restores the queues. Members join when their subscriptions are restored.
  ///
  /// @param found the restored queues by ID. A queue that has never had an entry is not included
  void restore(Restoration tables, Map<Long, Queue> found) {
    tables.each(
        Keys.GROUP,
        "",
        (key, value) -> {
          long id = new ByteReader(value).u8();
          Queue queue = found.get(id);
          if (queue == null) {
            queue = new Queue(id, SharedQueue.FIRST_SEQUENCE);
          }
          SharedQueue group = register(Records.filter(Restoration.text(key)), queue);
          subscriptions.put(group);
          if (group.isNamed()) {
            addNamed(group);
          }
          effects.sharedQueueBegan(group.filter, group.queue.id);
        });
  }

  /// Called after all members have been restored.
  void onRestored() {
    for (SharedQueue group : subscriptions.orphaned()) {
      effects.sharedQueueOrphaned(group.filter, group.queue.next());
    }
  }

  /// Reads a page of a shared group's queue, starting at a sequence number.
  List<QueueEntry> read(SubscriptionFilter filter, long from, int entriesMax, long bytesMax) {
    SharedQueue group = subscriptions.queue(filter);
    return group == null ? List.of() : queues.read(group.queue, from, entriesMax, bytesMax);
  }

  // ---- named queues

  Outcome open(Command.OpenQueue c) {
    if (subscriptions.hasQueue(c.filter())) {
      return Outcome.DONE;
    }
    if (named.size() >= c.queuesMax()) {
      return new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.STORE_FULL,
          "There are already " + named.size() + " queues (limits.queues)");
    }
    if (!usage.hasHeapForSubscription(c.filter())) {
      return Usage.noMemoryFor("queues");
    }
    SharedQueue group = begin(c.filter());
    subscriptions.put(group);
    addNamed(group);
    return Outcome.DONE;
  }

  private void addNamed(SharedQueue group) {
    named.put(group.filter.text(), group);
    usage.addSubscription(group.filter);
  }

  /// Deletes a named queue that has no members left.
  Outcome drop(SharedQueue group) {
    named.remove(group.filter.text());
    usage.mounts.onQueueDeleted(group);
    usage.removeSubscription(group.filter);
    // Otherwise, entries that sessions still hold could be returned to a new queue with the same
    // filter.
    sessions.forgetOrigins(group.filter);
    end(group);
    return new Outcome.QueueDropped(group.queue.count());
  }

  List<KeptQueue> named() {
    return named.values().stream()
        .map(group -> new KeptQueue(group.filter, group.queue.count(), group.queue.bytes()))
        .toList();
  }

  // ---- members

  /// Adds a persistent member, or changes its subscription. Subscriptions with QoS 0 do not count,
  /// because nothing is stored for them.
  void join(String clientId, StoredSubscription subscription) {
    SubscriptionFilter filter = subscription.filter();
    if (subscription.qos() == 0) {
      leave(clientId, filter);
      return;
    }
    SharedQueue group = subscriptions.queue(filter);
    if (group == null) {
      group = begin(filter);
    }
    group.put(clientId, subscription);
    subscriptions.put(group);
  }

  /// Adds a member that is already in the tables.
  void rejoin(String clientId, StoredSubscription subscription) {
    if (subscription.qos() > 0 && subscriptions.queue(subscription.filter()) == null) {
      throw new StoreException(
          "The shared group " + subscription.filter().text() + " has lost its queue");
    }
    join(clientId, subscription);
  }

  private SharedQueue begin(SubscriptionFilter filter) {
    var queue = new Queue(progress.newNumber(), SharedQueue.FIRST_SEQUENCE);
    Keys.text(batch.key, Keys.GROUP, filter.text());
    batch.value.clear().u8(queue.id);
    batch.put();
    effects.sharedQueueBegan(filter, queue.id);
    return register(filter, queue);
  }

  private SharedQueue register(SubscriptionFilter filter, Queue queue) {
    var group = new SharedQueue(filter, queue);
    all.put(queue.id, group);
    usage.mounts.onQueue(group);
    return group;
  }

  void countFor(MountUsages mounts) {
    all.values().forEach(mounts::onQueue);
  }

  /// Returns the depths of up to `limit` queues: named queues first, then the other groups, oldest
  /// first.
  List<KeptState.Depth> depths(int limit) {
    return Stream.concat(
            named.values().stream(), all.values().stream().filter(group -> !group.isNamed()))
        .limit(limit)
        .map(
            group ->
                new KeptState.Depth(
                    group.filter,
                    group.queue.id,
                    group.queue.count(),
                    group.queue.bytes(),
                    group.queue.head(),
                    group.queue.next()))
        .toList();
  }

  /// Removes a client from a group, if it is a member. When the last persistent member leaves, an
  /// empty queue ends.
  void leave(String clientId, SubscriptionFilter filter) {
    SharedQueue group = subscriptions.queue(filter);
    if (group == null || group.members.get(clientId) == null) {
      return;
    }
    group.remove(clientId);
    subscriptions.put(group);
    endIfDone(group);
    if (group.isOrphaned() && group.queue.count() > 0) {
      effects.sharedQueueOrphaned(group.filter, group.queue.next());
    }
  }

  private void endIfDone(SharedQueue group) {
    if (group.isOrphaned() && group.queue.count() == 0) {
      end(group);
    }
  }

  private void end(SharedQueue group) {
    all.remove(group.queue.id);
    subscriptions.remove(group);
    queues.end(group.queue);
    Keys.text(batch.key, Keys.GROUP, group.filter.text());
    batch.delete();
    effects.sharedQueueEnded(group.filter);
  }

  // ---- entries

  /// @return null if the group has no queue with this ID
  private @Nullable SharedQueue group(SubscriptionFilter filter, long queue) {
    SharedQueue group = subscriptions.queue(filter);
    return group != null && group.queue.id == queue ? group : null;
  }

  Outcome assign(Command.AssignShared c) {
    SharedQueue group = group(c.filter(), c.queue());
    List<Long> sequences = new ArrayList<>(c.entries().size());
    for (Command.Assignment assignment : c.entries()) {
      sequences.add(group == null ? Outcome.NO_ENTRY : assign(group, assignment));
    }
    if (group != null) {
      endIfDone(group);
    }
    return new Outcome.SharedAssigned(sequences);
  }

  private long assign(SharedQueue group, Command.Assignment assignment) {
    StoredSession session = sessions.get(assignment.clientId());
    boolean isTransient = assignment.epoch() != 0;
    StoredSubscription member =
        isTransient ? transientMember(group) : group.members.get(assignment.clientId());
    if (session == null
        || session.owner == null
        || member == null
        || isTransient && session.epoch != assignment.epoch()) {
      return Outcome.NO_MEMBER;
    }
    Queues.Taken taken = queues.take(group.queue, assignment.sequence());
    if (taken == null) {
      return Outcome.NO_ENTRY;
    }
    QueueEntry from = taken.entry();
    var entry =
        new QueueEntry(
            session.queue.next(),
            from.message(),
            Math.min(from.qos(), member.qos()),
            from.retain() && member.retainAsPublished(),
            member.id() == 0 ? QueueEntry.NO_IDS : new int[] {member.id()},
            false);
    queues.put(session.queue, entry, taken);
    sessions.setOrigin(session, entry.sequence(), group.filter);
    // A transient member needs no effect, because its node sends the entry when it gets the
    // command's outcome.
    if (!isTransient) {
      effects.queued(session.clientId, session.epoch, entry);
    }
    return entry.sequence();
  }

  /// Returns a stand-in subscription for a transient member. It has QoS 1, so that unacknowledged
  /// entries always return to the group. The member's node knows the real subscription options.
  private static StoredSubscription transientMember(SharedQueue group) {
    return new StoredSubscription(group.filter, 1, false, true, 0, 0);
  }

  /// Moves the entries that a session got from shared groups and did not acknowledge back to those
  /// groups. QoS 2 messages that may have been sent stay with the session. [MQTT-4.8.2-4]
  /// [MQTT-4.8.2-5]
  ///
  /// @param ends whether the session is ending. Named queues then get their QoS 2 messages back too
  void takeBack(StoredSession session, boolean ends) {
    if (session.handedOut().isEmpty()) {
      return;
    }
    long sentBelow = queues.sentBelow(session);
    // Each entry goes to the front, so start with the newest one to keep their order.
    for (var handedOut : List.copyOf(session.handedOut().descendingMap().entrySet())) {
      SharedQueue group = subscriptions.queue(handedOut.getValue());
      if (group == null) {
        continue; // the group has no queue to return the entry to
      }
      long sequence = handedOut.getKey();
      if (ends && group.isNamed()
          || sequence >= sentBelow
          || queues.qos(session.queue, sequence) != 2) {
        Queues.Taken taken = queues.take(session.queue, sequence);
        if (taken != null) {
          QueueEntry entry = inFront(group, taken.entry().message());
          queues.put(group.queue, entry, taken);
          effects.offered(group.filter, entry);
        }
      } else if (group.isNamed()) {
        // Remember which named queue the entry came from, so that it is returned if the session
        // ends.
        continue;
      }
      sessions.forgetOrigin(session, sequence);
      memoryRelief.run();
    }
  }

  /// Creates an entry whose sequence is lower than all others in the group's queue.
  private QueueEntry inFront(SharedQueue group, Message message) {
    long unused = SharedQueue.FIRST_SEQUENCE - progress.newNumber();
    return new QueueEntry(
        Math.min(unused, group.queue.head() - 1),
        message,
        message.qos(),
        message.retain(),
        QueueEntry.NO_IDS,
        false);
  }

  Outcome remove(Command.RemoveShared c) {
    SharedQueue group = group(c.filter(), c.queue());
    List<Boolean> existed = new ArrayList<>(c.sequences().length);
    for (long sequence : c.sequences()) {
      existed.add(group != null && queues.remove(group.queue, sequence));
    }
    if (group != null) {
      endIfDone(group);
    }
    return new Outcome.SharedRemoved(existed);
  }

  Outcome putBack(Command.PutBack c) {
    SharedQueue group = subscriptions.queue(c.filter());
    if (group != null) {
      // Each message goes to the front of the queue, so reverse them to keep their order.
      for (Message message : c.messages().reversed()) {
        QueueEntry entry = inFront(group, message);
        queues.add(group.queue, entry, 0);
        effects.offered(group.filter, entry);
      }
    }
    return new Outcome.Found(group != null);
  }

  Outcome end(Command.EndShared c) {
    SharedQueue group = group(c.filter(), c.queue());
    if (group == null || !group.isOrphaned()) {
      return new Outcome.Found(false);
    }
    // Let the read below see entries that were added in the current batch.
    batch.makeChangesVisible();
    boolean all = group.queue.next() <= c.below();
    for (QueueEntry entry : queues.read(group.queue, 0, Integer.MAX_VALUE, LEFT_READ_BYTES)) {
      if (entry.sequence() >= c.below()) {
        break;
      }
      effects.dropped(group.filter.text(), entry.message(), DropReason.NO_MEMBER);
      if (!all) {
        queues.remove(group.queue, entry.sequence());
      }
    }
    if (all) {
      end(group);
    } else {
      effects.sharedQueueOrphaned(group.filter, group.queue.next());
    }
    return new Outcome.Found(true);
  }
}
