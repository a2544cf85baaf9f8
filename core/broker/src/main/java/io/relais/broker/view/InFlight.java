package io.relais.broker.view;

import org.jspecify.annotations.Nullable;

/// A message that was sent to a client and is not fully acknowledged.
///
/// @param sequence the message's number in the session. In a persistent session, this is also its
///   number in the queue
/// @param released whether PUBREC has arrived for this QoS 2 message, so that only PUBCOMP is
///   missing
/// @param topic the topic, shortened if it is long. Null if the topic is stored only in the
///   session's queue, or was not kept to save memory
/// @param stuck whether the client seems to ignore the message
public record InFlight(
    long sequence,
    int packetId,
    int qos,
    boolean released,
    @Nullable String topic,
    int payloadBytes,
    boolean stuck) {}
