package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A packet or event in a client's timeline (the log of its recent packets) or in a [Trace]. It
/// never contains passwords or authentication data. Listed by `GET
/// /api/v1/clients/{clientId}/timeline`.
///
/// @param time When the packet or event occurred, with microsecond precision. For an outgoing
///   packet, when it was sent.
/// @param clientId The client ID. Empty if it is not known, or if the entry belongs to no client.
/// @param username The authenticated user name. Null if the client is anonymous or not
///   authenticated yet, and in a trace that selects messages by topic filter.
/// @param address The client's network address. Empty if the entry does not belong to a connection.
/// @param direction Whether the entry is an incoming packet, an outgoing packet or a note.
/// @param packet The MQTT packet type, such as `PUBLISH`. Null if the entry is not about a packet.
/// @param bytes The size of the packet, in bytes. It is 0 for notes and in a trace that selects
///   messages by topic filter.
/// @param packetId The MQTT packet identifier. Null if there is none.
/// @param topic The topic of a PUBLISH. Null for other entries, and for a PUBLISH that has only a
///   topic alias.
/// @param text A human-readable description of the packet or event.
/// @param payload The beginning of the payload, encoded as `encoding` specifies. Null if payloads
///   were not requested, or if none was recorded for this entry.
/// @param encoding The encoding of `payload`: `text` if the recorded bytes are valid UTF-8,
///   otherwise `base64`. Null if `payload` is null.
/// @param node The node that recorded the entry. Null if the node is not part of a cluster.
public record TimelineEntry(
    Instant time,
    String clientId,
    @Nullable String username,
    String address,
    Direction direction,
    @Nullable String packet,
    int bytes,
    @Nullable Integer packetId,
    @Nullable String topic,
    String text,
    @Nullable String payload,
    @Nullable Encoding encoding,
    @Nullable String node) {

  /// Returns the entry as one human-readable line, with control characters replaced by U+FFFD.
  public String line() {
    String arrow =
        switch (direction) {
          case IN -> ">";
          case OUT -> "<";
          case NOTE -> "-";
        };
    String who =
        (node == null ? "" : "[" + node + "] ")
            + clientId
            + (address.isEmpty() ? "" : " " + address);
    String line = "%s %s %s %s".formatted(time, who, arrow, text);
    String all = payload == null ? line : line + " " + payload;
    return all.replaceAll("\\p{Cntrl}", "\uFFFD");
  }
}
