package io.relais.api;

import java.time.Instant;

/// A message that a telemetry rule could not read, or that a connector has given up.
///
/// @param payload its first 1,024 bytes
/// @param reason like `invalid-json`, `refused` or `skipped`
/// @param detail what was wrong, and where
public record UnreadMessage(
    Instant time, String topic, String payload, Encoding encoding, String reason, String detail) {}
