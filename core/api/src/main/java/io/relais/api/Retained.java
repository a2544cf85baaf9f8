package io.relais.api;

import java.time.Instant;

/// A retained message. Listed by `GET /api/v1/retained`.
///
/// @param topic The topic.
/// @param payload The payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` if the payload is valid UTF-8, otherwise
///   `base64`.
/// @param qos The QoS with which the message was published: 0, 1 or 2.
/// @param storedAt When the message was stored.
public record Retained(
    String topic, String payload, Encoding encoding, int qos, Instant storedAt) {}
