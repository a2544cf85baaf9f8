package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A message in the queue of a session. Listed by `GET /api/v1/clients/{clientId}/queue`.
///
/// @param sequence The message's sequence number, which determines its order in the queue.
/// @param topic The topic.
/// @param payload The payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` if the payload is valid UTF-8, otherwise
///   `base64`.
/// @param qos The QoS with which the message will be delivered.
/// @param retain Whether the message will be delivered with the RETAIN flag.
/// @param expiresAt When the message expires. Null if it never expires.
public record QueuedMessage(
    long sequence,
    String topic,
    String payload,
    Encoding encoding,
    int qos,
    boolean retain,
    @Nullable Instant expiresAt) {}
