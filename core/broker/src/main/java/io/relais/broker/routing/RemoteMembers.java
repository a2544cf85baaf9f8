package io.relais.broker.routing;

import io.relais.protocol.SubscriptionFilter;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// The number of members of a shared subscription that are connected to another node.
///
/// @param turn a message counter, used to rotate between the nodes
public record RemoteMembers(
    SubscriptionFilter group, RemoteSubscriber node, int count, AtomicInteger turn) {
  /// Starts the round-robin counter at a random value. Otherwise, the first node would get more
  /// messages if clients often join or leave the shared subscription.
  public RemoteMembers(SubscriptionFilter group, RemoteSubscriber node, int count) {
    this(group, node, count, new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << 16)));
  }
}
