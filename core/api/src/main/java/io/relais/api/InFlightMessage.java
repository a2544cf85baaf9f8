package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A message that a client was sent and has not acknowledged to the end.
///
/// @param state `sent`: PUBACK or PUBREC is missing; `released`: PUBCOMP is
/// @param topic null: it is not known
/// @param stuck whether it has waited for 30 seconds, or the client has acknowledged 100 later ones
public record InFlightMessage(
    long sequence,
    int packetId,
    int qos,
    String state,
    @Nullable String topic,
    int payloadBytes,
    boolean stuck) {
  /// As in release 1.0.0.
  public InFlightMessage(
      long sequence, int packetId, int qos, String state, @Nullable String topic) {
    this(sequence, packetId, qos, state, topic, 0, false);
  }
}
