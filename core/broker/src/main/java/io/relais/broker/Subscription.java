package io.relais.broker;

import io.relais.storage.QueueEntry;
import io.relais.storage.StoredSubscription;

/// A subscription of a connected session.
///
/// Owner: the session's loop. Any thread may read the final fields.
final class Subscription {
  final Subscriber subscriber;
  final StoredSubscription stored;
  final int qos;
  final boolean noLocal;
  final boolean retainAsPublished;
  final int[] ids;

  /// Whether the SUBACK was sent. A named queue sends nothing before that.
  volatile boolean isAnswered;

  /// Whether it is in its [SharedGroup].
  boolean hasJoined;

  /// Its position in its [SubscriptionList] or [SharedGroup], whose owner sets it.
  int index;

  /// The number of entries from a [Dispatcher] that are not in the load of the session yet. Only
  /// the dispatcher's loop changes it. For others it is an estimate.
  int onTheWay;

  Subscription(Subscriber subscriber, StoredSubscription stored) {
    this.subscriber = subscriber;
    this.stored = stored;
    this.qos = stored.qos();
    this.noLocal = stored.noLocal();
    this.retainAsPublished = stored.retainAsPublished();
    this.ids = stored.id() == 0 ? QueueEntry.NO_IDS : new int[] {stored.id()};
  }

  SessionStatus session() {
    return subscriber.session();
  }
}
