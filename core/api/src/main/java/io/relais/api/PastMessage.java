package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A recently published message, and what happened to it. Each node records only a sample of its
/// messages in this way. Listed by `GET /api/v1/explain/messages`, and returned with its processing
/// steps by `GET /api/v1/explain/messages/{id}`.
///
/// @param id The ID of this sample. IDs sort by time.
/// @param time When the message arrived.
/// @param clientId The publisher's client ID, also for a client's will and delayed messages. Null
///   if the message was published by the broker itself or through the API.
/// @param topic The topic.
/// @param qos The QoS with which the message was published: 0, 1 or 2.
/// @param retain Whether the message was published with the RETAIN flag.
/// @param packetId The MQTT packet identifier of the PUBLISH. Null if it has none, as with QoS 0.
/// @param payloadBytes The size of the payload, in bytes.
/// @param outcome What happened to the message: `delivered` (to at least one subscriber), `queued`,
///   `no-subscriber`, `denied` or `dropped`.
/// @param steps The processing steps, up to 200. Null if the message is an item of a list.
/// @param node The node that recorded the message.
/// @param username The publisher's user name. Null if the publisher was anonymous, or not
///   connected.
/// @param address The publisher's network address and port. Null if no connected client published
///   the message.
/// @param listener The name of the publisher's listener. Null if no connected client published the
///   message.
public record PastMessage(
    String id,
    Instant time,
    @Nullable String clientId,
    String topic,
    int qos,
    boolean retain,
    @Nullable Integer packetId,
    int payloadBytes,
    String outcome,
    @Nullable List<Step> steps,
    String node,
    @Nullable String username,
    @Nullable String address,
    @Nullable String listener) {

  /// One step in the processing of a message.
  ///
  /// @param afterMicroseconds The time since the message arrived, in microseconds.
  /// @param step The name of the step, such as `authorization`, `retain`, `match` or `deliver`.
  /// @param outcome The result of the step, such as `allowed`, `denied`, `kept` or `dropped`.
  /// @param detail A human-readable explanation of the result.
  public record Step(long afterMicroseconds, String step, String outcome, String detail) {}
}
