package io.relais.broker.routing;

import io.relais.storage.Message;

/// Receives each message that matches a filter, like a subscriber at QoS 0, but without a session.
/// Used by webhooks, and by the API endpoints that stream live messages.
public interface Tap {
  /// Called on the publishing loop, so it must not block.
  void offer(Message message);

  /// @param isLocal whether the message was published on this node
  default void offer(Message message, boolean isLocal) {
    offer(message);
  }

  /// Whether this receiver gets only the messages published on its own node, so that a cluster with
  /// such a receiver on every node handles each message once.
  default boolean isOncePerCluster() {
    return false;
  }
}
