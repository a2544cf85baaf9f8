package io.relais.broker.routing;

import io.relais.broker.loop.Loop;
import io.relais.protocol.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/// Another node of the cluster, as the destination of routed messages.
///
/// Owner: any loop. Each loop has its own batch of messages.
public interface RemoteSubscriber {
  String name();

  /// Adds a message to the loop's batch for this node.
  ///
  /// @param logPosition the other node must deliver the messages of the cluster log up to this
  ///   position before this message, see [Distributor#sendBehind]
  /// @param group the shared subscription of which one member gets the message, or null for all
  ///   subscribers
  /// @param handover what has happened to a message for a shared subscription
  /// @return whether the message starts a new batch, which must be flushed at the end of the event
  ///   loop iteration
  boolean add(
      Loop loop,
      long logPosition,
      Delivery message,
      @Nullable SubscriptionFilter group,
      Handover handover);

  void flush(Loop loop, long logPosition);

  /// Whether the link is so far behind that it may soon drop messages.
  default boolean isBehind() {
    return false;
  }

  /// Sends an encoded frame over the direct link to the other node, without a delivery guarantee.
  /// May be called from any thread.
  void send(byte[] frame);

  /// Whether the link is open and the node runs a version that confirms QoS 1 messages on direct
  /// links.
  boolean confirms();

  /// Whether the other node has reported that it has applied the cluster log up to `position`, and
  /// that the messages in that part of the log have reached its first event loop.
  boolean hasApplied(long position);
}
