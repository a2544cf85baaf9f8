package io.relais.broker.trace;

import org.jspecify.annotations.Nullable;

/// The details of a recorded message.
///
/// @param clientId the publisher, also for its will and its delayed messages; null: an operator or
///   the broker
/// @param packetId 0: none
public record TracedPublish(
    @Nullable String clientId,
    String topic,
    int qos,
    boolean retain,
    int packetId,
    int payloadBytes) {}
