package io.relais.broker.count;

import io.relais.protocol.PacketText;
import org.jspecify.annotations.Nullable;

/// A message that somebody did not get.
///
/// @param number of the record, from 1 for each run of the node
/// @param timeMillis in log time
/// @param reason a counter for which [Counter#isDrop] is true
/// @param clientId the client that did not get it, or the filter of a shared group; null: it was
///   dropped for all
/// @param publisher the client id of the publisher; null: the broker itself
/// @param qos of the delivery, or of the message if it was dropped for all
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

  /// With only the beginnings of long names, so that they cannot fill the memory.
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

  /// Whether this client did not get the message, or published it.
  public boolean isOf(String client) {
    String truncatedId = shortened(client);
    return truncatedId.equals(clientId) || truncatedId.equals(publisher);
  }
}
