package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The queues of shared subscriptions. A shared subscription gets a queue when the first persistent
/// session subscribes. Entries move from that queue into the subscribers' queues, and move back if
/// a subscriber leaves before acknowledging them. The queues of `$queue` filters are created and
/// deleted by dedicated commands.
///
/// Owner: the applier.
final class SharedQueues {
  /// How many bytes one [Command.EndShared] removes from a queue that continues to exist. All nodes
  /// of a cluster must use the same value.
  private static final long REMOVED_BYTES_MAX = 64 << 20;

  private static final long PAGE_BYTES = 1 << 20;
  private static final long READ_AHEAD_BYTES = 64 << 10;

  private final Batch batch;
  private final Progress progress;
  private final Queues queues;
  private final Sessions sessions;
  private final DurableSubscriptions subscriptions;
  private final Effects effects;
  private final Usage usage;
  private final Runnable memoryRelief;
  private final Map<String, SharedQueue> named = new TreeMap<>(); // keyed by filter
  private final NavigableMap<Long, SharedQueue> all = new TreeMap<>(); // keyed by queue ID

  /// @param memoryRelief runs after each entry that is returned from a subscriber's queue to the
  ///   queue of its shared subscription, to limit the memory that one command uses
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

  /// Restores the queues of shared subscriptions. Their subscribers are added later, when the
  /// sessions' subscriptions are restored.
  ///
  /// @param found the restored queues by ID. A queue that has never had an entry is not included
  void restore(Restoration tables, Map<Long, Queue> found) {
    tables.each(
        Keys.GROUP,
        "",
        (key, value) -> {
          var record = new ByteReader(value);
          long id = record.u8();
          Queue queue = found.get(id);
          if (queue == null) {
            queue = new Queue(id, SharedQueue.FIRST_SEQUENCE);
          }
          SharedQueue group = register(Records.filter(Restoration.text(key)), queue);
          subscriptions.setPaused(group, !record.isAtEnd());
          subscriptions.put(group);
          if (group.isNamed()) {
            addNamed(group);
          }
          effects.sharedQueueBegan(group.filter, group.queue.id);
        });
  }

  /// Reports the queues that have no persistent session as a subscriber. Called at startup, after
  /// all subscriptions have been restored.
  void onRestored() {
    for (SharedQueue group : subscriptions.orphaned()) {
      effects.sharedQueueOrphaned(group.filter, group.queue.next());
    }
  }

  /// Reads a page of a shared subscription's queue, starting at a sequence number.
  List<QueueEntry> read(SubscriptionFilter filter, long from, int entriesMax, long bytesMax) {
    SharedQueue group = subscriptions.queue(filter);
    return group == null ? List.of() : queues.read(group.queue, from, entriesMax, bytesMax);
  }

  // ---- named queues

  Outcome open(Command.OpenQueue c) {
    SharedQueue existing = subscriptions.queue(c.filter());
    if (existing != null) {
      setPaused(existing, false);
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

  Outcome pause(Command.PauseQueue c) {
    SharedQueue group = subscriptions.queue(c.filter());
    if (group != null && group.members.isEmpty()) {
      setPaused(group, true);
    }
    return Outcome.DONE;
  }

  private void setPaused(SharedQueue group, boolean isPaused) {
    if (group.isPaused != isPaused) {
      subscriptions.setPaused(group, isPaused);
      Keys.text(batch.key, Keys.GROUP, group.filter.text());
      batch.value.clear().u8(group.queue.id);
      if (isPaused) {
        batch.value.u1(1);
      }
      batch.put();
    }
  }

  private void addNamed(SharedQueue group) {
    named.put(group.filter.text(), group);
    usage.addSubscription(group.filter);
  }

  /// Deletes a queue that has no subscribers left.
  Outcome drop(SharedQueue group) {
    if (group.isNamed()) {
      named.remove(group.filter.text());
      usage.mounts.onQueueDeleted(group);
      usage.removeSubscription(group.filter);
    }
    // Otherwise, entries that sessions still hold could be returned to a new queue with the same
    // filter.
    sessions.forgetOrigins(group.filter);
    if (!group.queue.gone) { // The empty queue of a `$share` filter ends with its last subscriber.
      end(group);
    }
    return new Outcome.QueueDropped(group.queue.count());
  }

  List<KeptQueue> named() {
    return named.values().stream()
        .map(group -> new KeptQueue(group.filter, group.queue.count(), group.queue.bytes()))
        .toList();
  }

  // ---- members

  /// Adds a persistent session to a shared subscription, or changes its subscription options.
  /// Subscriptions with QoS 0 do not count, because nothing is stored for them.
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
    setPaused(group, false);
    group.put(clientId, subscription);
    subscriptions.put(group);
  }

  /// Adds a persistent session to a shared subscription at startup, when its stored subscription is
  /// restored.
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
    queue.beginReading(usage.queueCaches);
    usage.addSharedQueue();
    usage.mounts.onQueue(group);
    return group;
  }

  void countFor(MountUsages mounts) {
    all.values().forEach(mounts::onQueue);
  }

  /// The queues with this ID or a higher one, sorted by ID.
  Collection<SharedQueue> from(long id) {
    return all.tailMap(id).values();
  }

  List<StoredQueue> ofGroup(String name) {
    return all.values().stream()
        .filter(group -> !group.isNamed() && name.equals(group.filter.group()))
        .map(StoredQueue::of)
        .toList();
  }

  List<StoredQueue> endingWith(String clientId) {
    return all.values().stream()
        .filter(group -> !group.isNamed() && group.queue.count() > 0)
        .filter(group -> group.members.size() == 1 && group.members.get(clientId) != null)
        .map(StoredQueue::of)
        .toList();
  }

  /// Returns the depths of up to `limit` queues: first those of `$queue` filters, then those of
  /// `$share` subscriptions, oldest first.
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

  /// Removes a client from a shared subscription, if it is subscribed. When the last persistent
  /// session leaves, the subscription's queue is deleted if it is empty.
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

  void endIfDone(SharedQueue group) {
    if (group.isOrphaned() && group.queue.count() == 0) {
      end(group);
    }
  }

  private void end(SharedQueue group) {
    all.remove(group.queue.id);
    usage.removeSharedQueue();
    subscriptions.remove(group);
    queues.end(group.queue);
    Keys.text(batch.key, Keys.GROUP, group.filter.text());
    batch.delete();
    effects.sharedQueueEnded(group.filter);
  }

  // ---- entries

  @Nullable SharedQueue withQueue(long id) {
    return all.get(id);
  }

  /// @return null if the shared subscription has no queue with this ID
  private @Nullable SharedQueue group(SubscriptionFilter filter, long queue) {
    SharedQueue group = subscriptions.queue(filter);
    return group != null && group.queue.id == queue ? group : null;
  }

  Outcome assign(Command.AssignShared c) {
    SharedQueue group = group(c.filter(), c.queue());
    List<Long> sequences = new ArrayList<>(c.entries().size());
    Deque<QueueEntry> page = new ArrayDeque<>();
    for (Command.Assignment assignment : c.entries()) {
      int left = c.entries().size() - sequences.size();
      sequences.add(group == null ? Outcome.NO_ENTRY : assign(group, assignment, page, left));
    }
    if (group != null) {
      endIfDone(group);
    }
    return new Outcome.SharedAssigned(sequences);
  }

  /// Takes an entry, and reads the next ones with it if it is the first of the queue.
  ///
  /// @param page the entries that have been read ahead
  /// @param left how many entries the command still takes
  private Queues.@Nullable Taken take(
      Queue queue, long sequence, Deque<QueueEntry> page, int left) {
    while (!page.isEmpty() && page.getFirst().sequence() < sequence) {
      page.removeFirst();
    }
    if (page.isEmpty()
        && sequence == queue.head()
        && sequence >= queue.writtenHead
        && sequence < queue.writtenNext) {
      int written = (int) Math.min(left, queue.writtenNext - sequence);
      page.addAll(queues.read(queue, sequence, written, READ_AHEAD_BYTES));
    }
    return !page.isEmpty() && page.getFirst().sequence() == sequence
        ? queues.take(queue, page.removeFirst())
        : queues.take(queue, sequence);
  }

  private long assign(
      SharedQueue group, Command.Assignment assignment, Deque<QueueEntry> page, int left) {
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
    Queues.Taken taken = take(group.queue, assignment.sequence(), page, left);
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
    // A subscriber with a non-persistent session needs no notification, because its node sends the
    // message when it gets the result of this command.
    if (!isTransient) {
      effects.queued(session.clientId, session.epoch, entry);
    }
    return entry.sequence();
  }

  /// Returns a stand-in subscription for a subscriber with a non-persistent session, whose real
  /// options only its node knows. The stand-in has QoS 1, so that unacknowledged messages always
  /// return to the shared subscription's queue.
  private static StoredSubscription transientMember(SharedQueue group) {
    return new StoredSubscription(group.filter, 1, false, true, 0, 0);
  }

  /// Moves the unacknowledged messages that a session got from shared subscriptions back into the
  /// queues of those subscriptions. QoS 2 messages that may have been sent stay with the session.
  /// [MQTT-4.8.2-4] [MQTT-4.8.2-5]
  ///
  /// @param ends whether the session is ending. `$queue` subscriptions then get their QoS 2
  ///   messages back too
  void takeBack(StoredSession session, boolean ends) {
    if (session.handedOut().isEmpty()) {
      return;
    }
    long sentBelow = queues.sentBelow(session);
    // `memoryRelief` can announce the newest entries before the others are back.
    List<SubscriptionFilter> origins =
        session.handedOut().values().stream()
            .filter(SubscriptionFilter::isShared)
            .distinct()
            .toList();
    origins.forEach(origin -> effects.putBack(origin, true));
    // Each entry goes to the front, so start with the newest one to keep their order.
    for (var handedOut : List.copyOf(session.handedOut().descendingMap().entrySet())) {
      SubscriptionFilter origin = handedOut.getValue();
      SharedQueue group = origin.isShared() ? subscriptions.queue(origin) : null;
      if (group == null) {
        continue; // there is no queue to return the entry to
      }
      long sequence = handedOut.getKey();
      if (ends && group.isNamed()
          || sequence >= sentBelow
          || queues.qos(session.queue, sequence) != 2) {
        moveBack(session, sequence, group);
      } else if (group.isNamed()) {
        // Remember which `$queue` subscription this QoS 2 message came from, so that the message is
        // returned there if the session ends.
        continue;
      }
      sessions.forgetOrigin(session, sequence);
      memoryRelief.run();
    }
    origins.forEach(origin -> effects.putBack(origin, false));
  }

  Outcome takeBack(Command.ReturnShared c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    List<Boolean> returned = new ArrayList<>(c.sequences().length);
    // Each entry goes to the front, so start with the newest one to keep their order.
    for (int i = c.sequences().length - 1; i >= 0; i--) {
      long sequence = c.sequences()[i];
      SubscriptionFilter origin = session.handedOut().get(sequence);
      SharedQueue group = origin != null && origin.isShared() ? subscriptions.queue(origin) : null;
      if (group != null) {
        moveBack(session, sequence, group);
        sessions.forgetOrigin(session, sequence);
        memoryRelief.run();
      }
      returned.add(group != null);
    }
    return new Outcome.SharedRemoved(returned.reversed());
  }

  private void moveBack(StoredSession session, long sequence, SharedQueue group) {
    Queues.Taken taken = queues.take(session.queue, sequence);
    if (taken != null) {
      QueueEntry entry = inFront(group, taken.entry().message());
      queues.put(group.queue, entry, taken);
      effects.offered(group.filter, entry);
    }
  }

  /// Creates an entry for the front of a shared subscription's queue. Its sequence number is lower
  /// than all others in that queue.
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
      effects.putBack(group.filter, c.isContinued());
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
    // A queue can fill the disk, so a long one goes in parts, between which other commands run.
    boolean all =
        group.queue.next() <= c.below()
            && (progress.format() < ClusterFormats.NINTH
                || group.queue.bytes() <= REMOVED_BYTES_MAX);
    dropEntries(group, c.below(), !all);
    if (all) {
      end(group);
    } else {
      effects.sharedQueueOrphaned(group.filter, group.queue.next());
    }
    return new Outcome.Found(true);
  }

  /// Reports the entries before the sequence number `below` as dropped, reading a page at a time.
  ///
  /// @param removes whether to remove each entry, which is unnecessary if the queue will be deleted
  private void dropEntries(SharedQueue group, long below, boolean removes) {
    long next = 0;
    long bytes = 0;
    List<QueueEntry> page;
    do {
      page = queues.read(group.queue, next, Integer.MAX_VALUE, PAGE_BYTES);
      for (QueueEntry entry : page) {
        if (entry.sequence() >= below || (removes && bytes >= REMOVED_BYTES_MAX)) {
          return;
        }
        effects.dropped(group.filter.text(), entry.message(), DropReason.NO_MEMBER);
        if (removes) {
          queues.remove(group.queue, entry.sequence());
        }
        bytes += entry.bytes();
        next = entry.sequence() + 1;
      }
    } while (!page.isEmpty());
  }
}
