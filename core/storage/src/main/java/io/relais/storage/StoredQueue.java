package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/// A snapshot of the queue of a persistent session, or of a `$share` or `$queue` subscription.
///
/// @param id never reused for another queue
/// @param name the client ID of the session, or the text of `filter`
/// @param filter null for the queue of a session
/// @param head a lower bound for the sequence numbers of the entries
/// @param next the sequence number of the next entry to be added
/// @param isCollecting false if the queue is paused, or its session has no subscription
public record StoredQueue(
    long id,
    String name,
    @Nullable SubscriptionFilter filter,
    long messages,
    long bytes,
    long head,
    long next,
    boolean isCollecting) {

  static StoredQueue of(StoredSession session) {
    return of(session.clientId, null, session.queue, !session.subscriptions().isEmpty());
  }

  static StoredQueue of(SharedQueue group) {
    return of(group.filter.text(), group.filter, group.queue, !group.isPaused);
  }

  private static StoredQueue of(
      String name, @Nullable SubscriptionFilter filter, Queue queue, boolean isCollecting) {
    return new StoredQueue(
        queue.id,
        name,
        filter,
        queue.count(),
        queue.bytes(),
        queue.head(),
        queue.next(),
        isCollecting);
  }
}
