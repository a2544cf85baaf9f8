package io.relais.broker.routing;

import io.relais.broker.loop.Loop;
import io.relais.protocol.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/// Another node of the cluster, as the destination of routed messages.
///
/// Owner: any loop. Each loop has its own batch of messages.
public interface RemoteSubscriber {
  String name();

  /// Adds the loop's current message to the loop's batch for this node.
  ///
  /// @param logPosition the log position that the node must deliver first, see
  ///   [Distributor#sendBehind]
  /// @param group the shared group in which one member gets the message, or null for all
  ///   subscribers
  /// @return whether the message starts a new batch, which must be flushed at the end of the turn
  boolean add(Loop loop, long logPosition, Delivery message, @Nullable SubscriptionFilter group);

  void flush(Loop loop, long logPosition);

  /// Sends a frame without a delivery guarantee. May be called from any thread.
  void send(byte[] frame);

  /// Whether the link is open and the node runs a version that confirms QoS 1 messages on direct
  /// links.
  boolean confirms();

  /// Whether the node's first loop is known to have received the log's messages up to `position`.
  boolean hasApplied(long position);
}
