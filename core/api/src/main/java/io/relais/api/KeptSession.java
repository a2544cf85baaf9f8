package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A persistent MQTT session, which outlives its connection. Listed by `GET /api/v1/sessions`.
///
/// @param clientId The client ID.
/// @param connected Whether the client is connected to any node.
/// @param expirySeconds How long the session outlives its connection, in seconds. Null if it never
///   expires.
/// @param endsAt When the session expires unless the client reconnects. Null if the client is
///   connected, or if the session never expires.
/// @param subscriptions The number of subscriptions.
/// @param queuedMessages The number of queued messages, including messages in flight.
/// @param queuedBytes The total size of the queued messages, in bytes, including the broker's
///   overhead for each message.
/// @param will Whether the session has a will message that has not been published yet.
/// @param node The node that the client is connected to. Null if the client is offline.
/// @param owner The user who owns the session. Other users are refused with this client ID. Null if
///   the session has no owner, so that the next client with this ID gets it.
public record KeptSession(
    String clientId,
    boolean connected,
    @Nullable Long expirySeconds,
    @Nullable Instant endsAt,
    int subscriptions,
    int queuedMessages,
    long queuedBytes,
    boolean will,
    @Nullable String node,
    @Nullable String owner) {}
