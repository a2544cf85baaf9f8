package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A record of a dropped message. Listed by `GET /api/v1/drops`. The records are a sample: for each
/// reason, a node records up to ten drops per second and keeps the newest 256 in memory. Topics and
/// client IDs are shortened to 256 characters.
///
/// @param id The ID of the record, which is unique in the cluster.
/// @param time When the message was dropped.
/// @param reason Why the message was dropped, such as `queue-full` or `expired`. The values are
///   those of the `reason` label of `relais_messages_dropped_total`, and `GET
///   /api/v1/drops/reasons` lists them all.
/// @param topic The topic of the message.
/// @param clientId The ID of the client that did not receive the message, or the topic filter of a
///   shared subscription group. Null if the message was dropped for all subscribers.
/// @param publisher The client ID of the publisher. Null if the broker itself published the
///   message.
/// @param qos The QoS level of the delivery, or of the message if it was dropped for all
///   subscribers: 0, 1 or 2.
/// @param payloadBytes The size of the payload, in bytes.
/// @param node The name of the node that dropped the message.
public record Drop(
    String id,
    Instant time,
    String reason,
    String topic,
    @Nullable String clientId,
    @Nullable String publisher,
    int qos,
    int payloadBytes,
    String node) {}
