package io.relais.api;

import java.time.Instant;

/// A message that is stored for delayed publishing. Listed by `GET /api/v1/delayed`.
///
/// @param id The message ID. To cancel the message, use it in `DELETE /api/v1/delayed/{id}`.
/// @param topic The topic to which the message will be published.
/// @param payload The payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` or `base64`.
/// @param qos The QoS level: 0, 1 or 2.
/// @param retain Whether the message will be published as a retained message.
/// @param dueAt When the message will be published.
public record DelayedMessage(
    String id,
    String topic,
    String payload,
    Encoding encoding,
    int qos,
    boolean retain,
    Instant dueAt) {}
