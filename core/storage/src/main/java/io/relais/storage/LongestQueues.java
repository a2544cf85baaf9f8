package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Finds the longest queues without an index, which would cost time for every message. Each search
/// measures the queues that the last search found, and the next slice of all other queues. With
/// more than one slice of sessions, a queue that has become long is therefore found a few searches
/// later. No command depends on this class.
///
/// Owner: the applier. Limits: a search visits [#SLICE] sessions and as many shared queues, and
/// returns twice [#FOUND_MAX] queues.
final class LongestQueues {
  static final int SLICE = 20_000;
  static final int FOUND_MAX = 100;

  private record Current(Queue queue, StoredQueue snapshot) {}

  private record Ranked(StoredQueue queue, double rank) {}

  /// The queues with the highest ranks. Among equals, the older queue wins.
  private static final class Ranking {
    private final ToDoubleFunction<StoredQueue> rank;
    private final TreeSet<Ranked> lowestFirst =
        new TreeSet<>(
            Comparator.comparingDouble(Ranked::rank).thenComparingLong(entry -> -entry.queue.id()));

    Ranking(ToDoubleFunction<StoredQueue> rank) {
      this.rank = rank;
    }

    void offer(StoredQueue queue) {
      double value = rank.applyAsDouble(queue);
      if (lowestFirst.size() < FOUND_MAX || value >= lowestFirst.first().rank) {
        lowestFirst.add(new Ranked(queue, value));
        if (lowestFirst.size() > FOUND_MAX) {
          lowestFirst.pollFirst();
        }
      }
    }
  }

  private final Sessions sessions;
  private final SharedQueues sharedQueues;
  private final DurableSubscriptions subscriptions;
  private final Queues queues;
  private List<StoredQueue> found = List.of();
  // The map of sessions is concurrent, so its iterator survives changes.
  private Iterator<StoredSession> nextSessions = Collections.emptyIterator();
  private long nextSharedId;

  LongestQueues(
      Sessions sessions,
      SharedQueues sharedQueues,
      DurableSubscriptions subscriptions,
      Queues queues) {
    this.sessions = sessions;
    this.sharedQueues = sharedQueues;
    this.subscriptions = subscriptions;
    this.queues = queues;
  }

  /// See [KeptState#longestQueues].
  List<StoredQueue> search(ToDoubleFunction<StoredQueue> urgency) {
    List<Ranking> rankings = List.of(new Ranking(StoredQueue::bytes), new Ranking(urgency));
    Consumer<StoredQueue> offer = queue -> rankings.forEach(ranking -> ranking.offer(queue));
    for (StoredQueue before : found) {
      Current current = current(before);
      if (current != null) {
        offer.accept(current.snapshot);
      }
    }
    visitSessions(offer);
    visitSharedQueues(offer);
    Map<Long, StoredQueue> byId = new HashMap<>();
    for (Ranking ranking : rankings) {
      ranking.lowestFirst.forEach(entry -> byId.put(entry.queue.id(), entry.queue));
    }
    found =
        byId.values().stream()
            .sorted(
                Comparator.comparingLong(StoredQueue::bytes)
                    .reversed()
                    .thenComparingLong(StoredQueue::id))
            .toList();
    return found;
  }

  private void visitSessions(Consumer<StoredQueue> offer) {
    if (!nextSessions.hasNext()) {
      nextSessions = sessions.all().iterator();
    }
    for (int i = 0; i < SLICE && nextSessions.hasNext(); i++) {
      StoredSession session = nextSessions.next();
      if (session.persistent && hasMessages(session.queue)) {
        offer.accept(StoredQueue.of(session));
      }
    }
  }

  private void visitSharedQueues(Consumer<StoredQueue> offer) {
    Iterator<SharedQueue> groups = sharedQueues.from(nextSharedId).iterator();
    for (int i = 0; i < SLICE && groups.hasNext(); i++) {
      SharedQueue group = groups.next();
      if (hasMessages(group.queue)) {
        offer.accept(StoredQueue.of(group));
      }
    }
    nextSharedId = groups.hasNext() ? groups.next().queue.id : 0;
  }

  /// See [KeptState#oldestTopic].
  @Nullable String oldestTopic(StoredQueue snapshot) {
    Current current = current(snapshot);
    if (current == null) {
      return null;
    }
    Queue queue = current.queue;
    List<QueueEntry> first = queues.scanIfIntact(queue, queue.head(), queue.next(), 1, 1).entries();
    return first.isEmpty() ? null : first.getFirst().message().topic();
  }

  /// @return null if the queue has been emptied or deleted since the snapshot
  private @Nullable Current current(StoredQueue snapshot) {
    SubscriptionFilter filter = snapshot.filter();
    Current current;
    if (filter == null) {
      StoredSession session = sessions.get(snapshot.name());
      current = session == null ? null : new Current(session.queue, StoredQueue.of(session));
    } else {
      SharedQueue group = subscriptions.queue(filter);
      current = group == null ? null : new Current(group.queue, StoredQueue.of(group));
    }
    return current != null && current.queue.id == snapshot.id() && hasMessages(current.queue)
        ? current
        : null;
  }

  private static boolean hasMessages(Queue queue) {
    return queue.count() > 0 && !queue.gone;
  }
}
