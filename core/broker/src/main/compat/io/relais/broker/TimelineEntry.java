package io.relais.broker;

import io.relais.protocol.PacketType;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.trace.TimelineEntry]
@Deprecated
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
  public enum Direction {
    IN,
    OUT,
    NOTE
  }
}
