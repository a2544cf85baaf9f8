package io.relais.api;

import java.time.Instant;

/// A message that Relais failed to process. Either a data rule ([RuleDefinition]) could not turn it
/// into time series points, or Relais gave up on transferring it to or from an external system
/// through a sink, source, bridge or webhook. Listed by the `failures` endpoints, such as `GET
/// /api/v1/rules/{name}/failures`. A message that a sink, bridge or webhook has given up on is also
/// kept in full as a [SetAsideMessage].
///
/// @param time For a data rule, when the message arrived. Otherwise, when Relais gave up on the
///   message.
/// @param topic The topic, truncated to 1,024 characters. Empty if `reason` is `lost`.
/// @param payload The first 1,024 bytes of the payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` if those bytes are valid UTF-8, otherwise
///   `base64`.
/// @param reason The kind of failure. A data rule reports reasons such as `invalid-json` or
///   `too-large`. The other reasons are `refused` (the receiver did not accept the message),
///   `skipped` (an operator told Relais to skip it) and `lost` (Relais never received it, or could
///   not read it).
/// @param detail A human-readable explanation of what was wrong, and where.
public record UnreadMessage(
    Instant time, String topic, String payload, Encoding encoding, String reason, String detail) {}
