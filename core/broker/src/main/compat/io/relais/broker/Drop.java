package io.relais.broker;

import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.count.Drop]
@Deprecated
public record Drop(
    long number,
    long timeMillis,
    Counter reason,
    String topic,
    @Nullable String clientId,
    @Nullable String publisher,
    int qos,
    int payloadBytes) {}
