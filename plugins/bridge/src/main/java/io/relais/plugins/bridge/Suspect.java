package io.relais.plugins.bridge;

import io.relais.connectors.Remote;
import io.relais.protocol.Packet;

/// A feature, request or message that may cause the remote broker to close the connection.
/// Instances for the same item are equal across connections.
///
/// @param topic the topic of a message, or the filter of a request
record Suspect(Kind kind, String topic, int packetId) {
  static final Suspect RETAIN = new Suspect(Kind.RETAIN, "", 0);
  static final Suspect QOS_2 = new Suspect(Kind.QOS_2, "", 0);
  static final Suspect STATE_TOPIC = new Suspect(Kind.STATE_TOPIC, "", 0);

  enum Kind {
    RETAIN,
    QOS_2,
    STATE_TOPIC,
    SUBSCRIBE,
    UNSUBSCRIBE,
    MESSAGE
  }

  static Suspect of(Packet.Publish message) {
    return new Suspect(Kind.MESSAGE, message.topic(), message.packetId());
  }

  @Override
  public String toString() {
    return switch (kind) {
      case RETAIN -> "the retain flag";
      case QOS_2 -> "QoS 2";
      case STATE_TOPIC -> "its state-topic";
      case SUBSCRIBE -> "the subscription to " + topic;
      case UNSUBSCRIBE -> "the request to unsubscribe from " + topic;
      case MESSAGE -> "the message %d to %s".formatted(packetId, Remote.oneLine(topic));
    };
  }
}
