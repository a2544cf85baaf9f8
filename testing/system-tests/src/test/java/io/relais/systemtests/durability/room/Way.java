package io.relais.systemtests.durability.room;

/// How a message gets into the node.
enum Way {
  QOS_1,
  QOS_2,
  MQTT_3,
  RETAINED,
  /// The message expires, so it need not arrive.
  EXPIRING,
  DELAYED,
  WILL,
  REST,
  /// A data rule republishes the message.
  REPUBLISHED,
  /// The message is published on the remote broker, from which a bridge gets it.
  BRIDGED,
  /// A point is written to a database, which passes it to the sink.
  POINT;

  boolean leadsTo(Destination destination) {
    return switch (this) {
      case POINT -> destination == Destination.SINK;
      case BRIDGED -> destination != Destination.BRIDGE;
      default -> true;
    };
  }
}
