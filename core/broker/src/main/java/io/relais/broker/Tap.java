package io.relais.broker;

import io.relais.storage.Message;

/// Receives each message that matches a filter, like a subscriber at QoS 0, but without a session.
/// Live streams of the API and webhooks use it.
public interface Tap {
  /// Called on the publishing loop, so it must not block.
  void offer(Message message);

  /// Whether each message must reach this tap on only one node of a cluster, the publisher's node.
  default boolean isOncePerCluster() {
    return false;
  }
}
