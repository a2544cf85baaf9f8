package io.relais.broker;

import io.relais.storage.Message;

/// Receives each message that matches a filter, like a subscriber at QoS 0, but without a session.
/// Live streams of the API and webhooks use it.
public interface Tap {
  /// Runs on the loop that publishes, so it must not wait.
  void offer(Message message);

  /// Whether only one node of a cluster must get each message: the one of the publisher.
  default boolean isOncePerCluster() {
    return false;
  }
}
