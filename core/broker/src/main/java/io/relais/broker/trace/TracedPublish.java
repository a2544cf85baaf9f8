package io.relais.broker.trace;

import org.jspecify.annotations.Nullable;

/// The details of a recorded message.
///
/// @param clientId the publisher's client ID, also for wills and delayed messages, or null if an
///   operator or the broker published the message
/// @param packetId the packet ID, or 0 if there is none
public record TracedPublish(
    @Nullable String clientId,
    String topic,
    int qos,
    boolean retain,
    int packetId,
    int payloadBytes) {}
