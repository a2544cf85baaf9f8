package io.relais.systemtests.clients;

import java.util.List;

/// Calls one library for one client. A driver starts to connect when it is created, and reports all
/// results to its [ClientEvents]. [RealClient] does the waiting.
///
/// Owner: any thread.
interface Driver {
  void subscribe(String filter, int qos);

  /// Publishes in a loop, as fast as the library accepts the messages.
  void publish(String topic, int qos, boolean retain, List<byte[]> payloads);

  /// Acknowledges the oldest message that is unacknowledged. It needs manual acknowledgement.
  default void acknowledgeOldest() {
    throw new UnsupportedOperationException("this library has no manual acknowledgement");
  }

  /// Sends DISCONNECT if the client is connected, and stops reconnecting.
  void close();
}
