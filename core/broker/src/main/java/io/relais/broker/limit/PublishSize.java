package io.relais.broker.limit;

import io.relais.protocol.PacketEncoder;
import io.relais.storage.Message;

/// Calculates the size of an MQTT 5 PUBLISH without a topic alias.
public final class PublishSize {
  private PublishSize() {}

  /// @param ids the subscription identifiers
  public static int of(Message message, int qos, int[] ids) {
    int properties = message.properties().length + (message.expiresAtMillis() == 0 ? 0 : 5);
    for (int id : ids) {
      properties += 1 + PacketEncoder.variableSize(id);
    }
    int remaining =
        (qos == 0 ? 2 : 4)
            + message.topicBytes().length
            + PacketEncoder.variableSize(properties)
            + properties
            + message.payload().length;
    return 1 + PacketEncoder.variableSize(remaining) + remaining;
  }
}
