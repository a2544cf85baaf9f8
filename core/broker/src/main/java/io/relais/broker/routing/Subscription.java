package io.relais.broker.routing;

import io.relais.broker.client.SessionStatus;
import io.relais.storage.QueueEntry;
import io.relais.storage.StoredSubscription;

/// A subscription of a connected session.
///
/// Owner: the session's loop. Any thread may read the final fields.
public final class Subscription {
  public final Subscriber subscriber;
  public final StoredSubscription stored;
  public final int qos;
  public final boolean noLocal;
  public final boolean retainAsPublished;
  public final int[] ids;

  /// Whether the SUBACK was sent. A named queue sends nothing before that.
  public volatile boolean isAnswered;

  /// Whether it is in its [SharedGroup].
  public boolean hasJoined;

  /// Its position in its [SubscriptionList] or [SharedGroup], whose owner sets it.
  int index;

  /// The number of entries in flight from a `Dispatcher`, not yet counted in the session's load.
  /// Only the dispatcher's loop writes this field. Other threads read an estimate.
  public int inTransit;

  public Subscription(Subscriber subscriber, StoredSubscription stored) {
    this.subscriber = subscriber;
    this.stored = stored;
    this.qos = stored.qos();
    this.noLocal = stored.noLocal();
    this.retainAsPublished = stored.retainAsPublished();
    this.ids = stored.id() == 0 ? QueueEntry.NO_IDS : new int[] {stored.id()};
  }

  public SessionStatus session() {
    return subscriber.session();
  }
}
