package io.relais.broker.trace;

import io.relais.protocol.PacketType;
import org.jspecify.annotations.Nullable;

/// A packet or an event of a client. Does not contain passwords or authentication data. Immutable:
/// do not modify the payload.
///
/// @param micros the time in microseconds since 1970, which is unique among the entries of a loop
/// @param loop the index of the loop. Together with the time, it identifies the entry
/// @param clientId the client ID, or an empty string if it was not known yet
/// @param username the user name after the login, or null if there is none or it was not known yet
/// @param type the type of the packet, or null for an event
/// @param bytes the size of the packet, or 0 for an event
/// @param packetId the packet ID, or 0 if there is none
/// @param topic the topic, if a PUBLISH contains it
/// @param text a description of the packet or event
/// @param payload the beginning of the payload, or null if no payload was requested
public record TimelineEntry(
    long micros,
    int loop,
    String clientId,
    @Nullable String username,
    String address,
    Direction direction,
    @Nullable PacketType type,
    int bytes,
    int packetId,
    @Nullable String topic,
    String text,
    byte @Nullable [] payload) {

  /// The direction of a packet.
  public enum Direction {
    /// From the client.
    IN,
    /// To the client.
    OUT,
    /// An event, not a packet.
    NOTE
  }

  /// A copy without payload and with shortened names, so that it needs little memory.
  TimelineEntry shortened() {
    return new TimelineEntry(
        micros,
        loop,
        Timeline.shortened(clientId),
        username == null ? null : Timeline.shortened(username),
        address,
        direction,
        type,
        bytes,
        packetId,
        topic == null ? null : Timeline.shortened(topic),
        text,
        null);
  }
}
