package io.relais.api;

import java.time.Instant;

/// A message that a data rule could not read, or that a sink, source, bridge or webhook gave up on.
/// Listed by the `failures` endpoints, such as `GET /api/v1/rules/{name}/failures`.
///
/// @param time For a data rule, when the message arrived. Otherwise, when Relais gave up on the
///   message.
/// @param topic The topic, truncated to 1,024 characters. Empty if `reason` is `lost`.
/// @param payload The first 1,024 bytes of the payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` if those bytes are valid UTF-8, otherwise
///   `base64`.
/// @param reason The kind of failure. A data rule reports reasons such as `invalid-json` or
///   `too-large`. The other reasons are `refused`, `skipped` and `lost` (Relais never received the
///   message).
/// @param detail A human-readable explanation of what was wrong, and where.
public record UnreadMessage(
    Instant time, String topic, String payload, Encoding encoding, String reason, String detail) {}
