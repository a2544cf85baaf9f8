package io.relais.broker.view;

import org.jspecify.annotations.Nullable;

/// A message that was sent to a client and is not fully acknowledged.
///
/// @param sequence its number in the session; in a persistent session, also in the queue
/// @param released at QoS 2: PUBREC has come, and PUBCOMP is missing
/// @param topic its beginning; null: it is not kept, or is in the queue
/// @param stuck whether the client seems to ignore it
public record InFlight(
    long sequence,
    int packetId,
    int qos,
    boolean released,
    @Nullable String topic,
    int payloadBytes,
    boolean stuck) {
  /// As in release 1.0.0.
  public InFlight(long sequence, int packetId, int qos, boolean released) {
    this(sequence, packetId, qos, released, null, 0, false);
  }
}
