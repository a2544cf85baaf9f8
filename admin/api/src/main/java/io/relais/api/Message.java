package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A message as `GET /api/v1/subscribe` gives it.
///
/// @param encoding `text` where the payload is UTF-8, else `base64`
/// @param time at which it came
/// @param clientId of the publisher; null: the broker itself, or a caller of the API
public record Message(
    String topic,
    String payload,
    Encoding encoding,
    int qos,
    boolean retain,
    Instant time,
    @Nullable String clientId) {}
