package io.relais.systemtests.clients;

import java.util.List;

/// Operates one client through one library. A driver starts to connect when it is created, and
/// reports all results to its [ClientEvents]. [RealClient] waits for these results.
///
/// Owner: any thread.
interface Driver {
  void subscribe(String filter, int qos);

  /// Publishes in a loop, as fast as the library accepts the messages.
  void publish(String topic, int qos, boolean retain, List<byte[]> payloads);

  /// Acknowledges the oldest unacknowledged message. Manual acknowledgement must be enabled.
  default void acknowledgeOldest() {
    throw new UnsupportedOperationException("this library has no manual acknowledgement");
  }

  /// Sends DISCONNECT if the client is connected, and stops reconnecting.
  void close();
}
