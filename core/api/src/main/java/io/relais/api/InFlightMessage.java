package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A QoS 1 or 2 message that was sent to a client and is not fully acknowledged yet. Listed by `GET
/// /api/v1/clients/{clientId}/in-flight`.
///
/// @param sequence The message's sequence number in the session. In a persistent session, it is
///   also the message's sequence number in the queue.
/// @param packetId The MQTT packet identifier.
/// @param qos The QoS with which the message was sent: 1 or 2.
/// @param state The delivery state: `sent` (waiting for PUBACK or PUBREC) or `released` (waiting
///   for PUBCOMP).
/// @param topic The topic, which may be truncated if it is longer than 256 characters. Null if the
///   node no longer knows the topic.
/// @param payloadBytes The size of the payload, in bytes.
/// @param stuck Whether the acknowledgement is overdue: the message has been waiting for at least
///   30 seconds, or the client has acknowledged at least 100 later messages.
public record InFlightMessage(
    long sequence,
    int packetId,
    int qos,
    String state,
    @Nullable String topic,
    int payloadBytes,
    boolean stuck) {}
