package io.relais.broker.trace;

import io.relais.protocol.PacketType;
import org.jspecify.annotations.Nullable;

/// A packet or an event of a client. Does not contain passwords or authentication data. Immutable:
/// do not change the payload.
///
/// @param micros the time since 1970. It is different for all entries of a loop
/// @param loop the index of the loop. Together with the time, it identifies the entry
/// @param clientId empty if it was not known yet
/// @param username the user name after the login; null: none, or not known yet
/// @param type the type of the packet; null: an event
/// @param bytes the size of the packet; 0: an event
/// @param packetId 0: none
/// @param topic the topic, if a PUBLISH contains it
/// @param text describes the packet or event
/// @param payload the beginning of the payload; null: not requested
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
