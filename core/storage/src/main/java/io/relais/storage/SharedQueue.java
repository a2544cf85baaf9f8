package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;

/// The queue of a shared group with persistent members. Its entries are assigned to members one by
/// one, and are returned to the queue if the member leaves. If the last persistent member leaves
/// while messages are waiting, the queue is *orphaned*: it ends as soon as it is empty. The queue
/// of a `$queue` filter is *named*: it is never orphaned.
///
/// A returned message gets a new sequence at the front of the queue, so a late command for the old
/// sequence has no effect.
///
/// Owner: the applier. Any thread may read the final fields and `qosMax`.
public final class SharedQueue {
  /// The first sequence of a new queue. It leaves room for returned messages, which are added at
  /// the front.
  public static final long FIRST_SEQUENCE = 1L << 62;

  final SubscriptionFilter filter;
  final Queue queue;
  final Subscribers members = new Subscribers();
  volatile int qosMax = 2;

  SharedQueue(SubscriptionFilter filter, Queue queue) {
    this.filter = filter;
    this.queue = queue;
    queue.setBeingRead(true);
  }

  void put(String clientId, StoredSubscription subscription) {
    members.put(clientId, subscription);
    refresh();
  }

  void remove(String clientId) {
    members.remove(clientId);
    refresh();
  }

  boolean isNamed() {
    return filter.kind() == SubscriptionFilter.Kind.QUEUE;
  }

  boolean isOrphaned() {
    return members.isEmpty() && !isNamed();
  }

  private void refresh() {
    // A queue without persistent members still accepts all QoS 1 and 2 messages, so that new
    // messages do not overtake the waiting ones.
    qosMax = members.isEmpty() ? 2 : members.qosMax();
  }
}
