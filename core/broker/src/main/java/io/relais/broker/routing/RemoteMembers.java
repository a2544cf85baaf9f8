package io.relais.broker.routing;

import io.relais.protocol.SubscriptionFilter;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// How many members of a shared group are connected to another node.
///
/// @param turn counts messages, so that the nodes take turns
public record RemoteMembers(
    SubscriptionFilter group, RemoteSubscriber node, int count, AtomicInteger turn) {
  /// Starts at a random turn. Otherwise, the first node would get more if members change often.
  public RemoteMembers(SubscriptionFilter group, RemoteSubscriber node, int count) {
    this(group, node, count, new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << 16)));
  }
}
