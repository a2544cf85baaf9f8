package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

/// A message as a client library delivered it to the application.
///
/// @param retained the RETAIN flag of the received message
record Message(String topic, byte[] payload, int qos, boolean retained) {
  String text() {
    return new String(payload, UTF_8);
  }

  @Override
  public String toString() {
    return "%s (%d bytes, qos %d%s)"
        .formatted(topic, payload.length, qos, retained ? ", retained" : "");
  }
}
