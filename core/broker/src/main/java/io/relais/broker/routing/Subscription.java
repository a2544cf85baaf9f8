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

  /// Whether the SUBACK has been sent. A `$queue` subscription receives nothing until then.
  public volatile boolean isAnswered;

  /// Whether this subscription is currently a member of its [SharedGroup].
  public boolean hasJoined;

  /// This subscription's index in its [SubscriptionList] or [SharedGroup]. Set by the owner of that
  /// list or group.
  int index;

  /// The number of messages that a `Dispatcher` has assigned to this subscriber from a shared
  /// subscription's queue, but that [Subscriber#load] does not include yet. Only the dispatcher's
  /// loop writes this field. Other threads read an estimate.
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

  /// Whether this member of a shared subscription can take a new message.
  boolean takes(Delivery message) {
    return subscriber.refusal(message, this) == null;
  }
}
