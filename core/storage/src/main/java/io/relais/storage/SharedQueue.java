package io.relais.storage;

import io.relais.protocol.Mount;
import io.relais.protocol.SubscriptionFilter;
import java.util.function.Predicate;

/// The queue of a shared subscription that has subscribers with persistent sessions. Its entries
/// are assigned to the subscribers one by one, and are returned to the queue if the subscriber
/// leaves. If the last persistent session leaves while messages are waiting, the queue is
/// *orphaned*: it is deleted as soon as it is empty. The queue of a `$queue` filter is *named*: it
/// is never orphaned.
///
/// A returned message gets a new sequence number at the front of the queue, so a late command for
/// the old number has no effect.
///
/// Owner: the applier. Any thread may read the final fields and `qosMax`.
public final class SharedQueue implements QueueOwner {
  /// The first sequence number of a new queue. It leaves room below for messages that come back
  /// from a subscriber, which are added at the front.
  public static final long FIRST_SEQUENCE = 1L << 62;

  final SubscriptionFilter filter;
  final Queue queue;
  final Subscribers members = new Subscribers();
  volatile int qosMax = 2;
  int tenantMembers; // how many of the members belong to a tenant
  boolean isPaused; // see [Command.PauseQueue]

  SharedQueue(SubscriptionFilter filter, Queue queue) {
    this.filter = filter;
    this.queue = queue;
    queue.owner = this;
  }

  void put(String clientId, StoredSubscription subscription) {
    tenantMembers += clientId.startsWith(Mount.RESERVED) && members.get(clientId) == null ? 1 : 0;
    members.put(clientId, subscription);
    refresh();
  }

  void remove(String clientId) {
    tenantMembers -= clientId.startsWith(Mount.RESERVED) && members.get(clientId) != null ? 1 : 0;
    members.remove(clientId);
    refresh();
  }

  boolean anyMember(Predicate<String> condition) {
    for (String clientId : members.clientIds()) {
      if (condition.test(clientId)) {
        return true;
      }
    }
    return false;
  }

  boolean isNamed() {
    return filter.kind() == SubscriptionFilter.Kind.QUEUE;
  }

  boolean isOrphaned() {
    return members.isEmpty() && !isNamed();
  }

  private void refresh() {
    // Even if no persistent session is subscribed any more, the queue accepts all QoS 1 and 2
    // messages, so that new messages do not overtake the waiting ones.
    qosMax = members.isEmpty() ? 2 : members.qosMax();
  }
}
