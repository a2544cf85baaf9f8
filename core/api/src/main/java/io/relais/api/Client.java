package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An MQTT client that is connected, or is offline and has a stored session. Returned by `GET
/// /api/v1/clients` and `GET /api/v1/clients/{clientId}`. If a client's node does not respond, the
/// list shows only what the stored session contains.
///
/// @param clientId The client ID.
/// @param username The user name. Null if the client is anonymous or offline.
/// @param address The client's network address and port, such as `192.0.2.7:50312`. Null if the
///   client is offline.
/// @param protocol The MQTT version: `3.1`, `3.1.1` or `5.0`. Null if the client is offline.
/// @param connected Whether the client is connected.
/// @param node The name of the node that the client is connected to. Null if the client is offline.
/// @param keepAliveSeconds The keep alive interval, in seconds. 0 if keep alive is disabled or the
///   client is offline.
/// @param sessionExpirySeconds How long the session outlives its connection, in seconds. Null if it
///   never expires.
/// @param subscriptions The number of subscriptions.
/// @param queuedMessages The number of messages that are waiting to be sent to the client,
///   excluding those counted in `inFlightMessages`.
/// @param inFlightMessages The number of QoS 1 and 2 messages that were sent to the client and are
///   not yet fully acknowledged. 0 if the client is offline.
/// @param listener The name of the listener that accepted the connection. Null if the client is
///   offline.
/// @param connectedAt When the current connection was opened. Null if the client is offline.
/// @param persistent Whether the session outlives the connection.
/// @param messagesPerSecond The number of messages per second that the client published in the last
///   five to ten seconds, including refused messages.
/// @param bytesPerSecond The number of payload bytes per second that the client published in the
///   last five to ten seconds, including refused messages.
public record Client(
    String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String protocol,
    boolean connected,
    @Nullable String node,
    int keepAliveSeconds,
    @Nullable Long sessionExpirySeconds,
    int subscriptions,
    long queuedMessages,
    int inFlightMessages,
    @Nullable String listener,
    @Nullable Instant connectedAt,
    boolean persistent,
    double messagesPerSecond,
    double bytesPerSecond) {}
