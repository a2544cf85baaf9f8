package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The direction of the MQTT packet in a [TimelineEntry], which is one entry of a client's packet
/// log or of a [Trace].
public enum Direction {
  /// A packet from the client to the broker.
  @JsonProperty("in")
  IN,
  /// A packet from the broker to the client.
  @JsonProperty("out")
  OUT,
  /// Not a packet, but a note on what happened to the client or a message.
  @JsonProperty("note")
  NOTE
}
