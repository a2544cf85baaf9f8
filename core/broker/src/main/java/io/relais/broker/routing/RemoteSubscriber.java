package io.relais.broker.routing;

import io.relais.broker.loop.Loop;
import io.relais.protocol.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/// Another node of the cluster, as the destination of routed messages.
///
/// Owner: any loop. Each loop has its own batch of messages.
public interface RemoteSubscriber {
  String name();

  /// Adds the loop's current message to its batch.
  ///
  /// @param logPosition see [Distributor#sendBehind]
  /// @param group only a member of this group gets the message; null: all subscribers
  /// @return whether the message starts a batch, which must be flushed at the end of the turn
  boolean add(Loop loop, long logPosition, Delivery message, @Nullable SubscriptionFilter group);

  void flush(Loop loop, long logPosition);

  /// Sends a frame that may get lost. Any thread.
  void send(byte[] frame);

  /// Whether the link is open, and the node's version confirms QoS 1 messages on direct links.
  boolean confirms();

  /// Whether the node's first loop is known to have the messages of the log up to a position.
  boolean hasApplied(long position);
}
