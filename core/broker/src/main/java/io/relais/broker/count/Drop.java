package io.relais.broker.count;

import io.relais.protocol.PacketText;
import org.jspecify.annotations.Nullable;

/// A record of a dropped message.
///
/// @param number the sequence number of the record, starting at 1 in each run of the node
/// @param timeMillis when the message was dropped, on the store's clock
/// @param reason a counter for which [Counter#isDrop] is true
/// @param clientId the client that did not receive the message, or the filter of a shared
///   subscription, or null if the message was dropped for all subscribers
/// @param publisher the client ID of the publisher, or null if the broker published the message
/// @param qos the QoS of the delivery, or of the message if it was dropped for all subscribers
public record Drop(
    long number,
    long timeMillis,
    Counter reason,
    String topic,
    @Nullable String clientId,
    @Nullable String publisher,
    int qos,
    int payloadBytes) {
  private static final int NAME_CHARS_MAX = 256;

  /// Returns a copy with long names truncated, so that they cannot fill the memory.
  Drop shortened() {
    return new Drop(
        number,
        timeMillis,
        reason,
        shortened(topic),
        clientId == null ? null : shortened(clientId),
        publisher == null ? null : shortened(publisher),
        qos,
        payloadBytes);
  }

  private static String shortened(String name) {
    return PacketText.cut(name, NAME_CHARS_MAX);
  }

  /// Whether the client is the intended recipient or the publisher of the message.
  public boolean isOf(String client) {
    String truncatedId = shortened(client);
    return truncatedId.equals(clientId) || truncatedId.equals(publisher);
  }
}
