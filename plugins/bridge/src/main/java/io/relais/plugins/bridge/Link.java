package io.relais.plugins.bridge;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;

/// The sending side of a connection to a broker. [MqttLink] describes the methods.
interface Link {
  String name();

  ProtocolVersion version();

  int limit(Property property, int absent);

  long send(Packet packet);

  boolean hasLeft(long number);

  boolean awaitRoom() throws InterruptedException;

  void fail(String reason);
}
