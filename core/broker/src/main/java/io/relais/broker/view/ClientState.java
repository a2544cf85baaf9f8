package io.relais.broker.view;

import io.relais.protocol.ProtocolVersion;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// A snapshot of a client's state. For an offline client, only its stored session is known.
///
/// @param address the client's address. The address, the version and the listener are null if the
///   client is offline
/// @param node the node that the client is connected to, or null if it is offline
/// @param connectedAtMillis when the client connected, on the store's clock, or 0 if it is offline
/// @param persistent whether the session outlives the connection
/// @param sessionExpirySeconds the session expiry, or [io.relais.storage.Command#NEVER] if the
///   session never expires
/// @param queuedMessages the number of messages waiting to be sent, excluding messages in flight
/// @param messagesPerSecond the rate at which the client has recently published messages
/// @param bytesPerSecond the rate at which the client has recently published payload bytes
public record ClientState(
    String clientId,
    @Nullable String username,
    @Nullable SocketAddress address,
    @Nullable ProtocolVersion version,
    @Nullable String node,
    @Nullable String listener,
    long connectedAtMillis,
    int keepAliveSeconds,
    boolean persistent,
    long sessionExpirySeconds,
    int subscriptions,
    long queuedMessages,
    int inFlightMessages,
    double messagesPerSecond,
    double bytesPerSecond) {

  public boolean isConnected() {
    return node != null;
  }

  public ClientState withQueued(long queued) {
    return new ClientState(
        clientId,
        username,
        address,
        version,
        node,
        listener,
        connectedAtMillis,
        keepAliveSeconds,
        persistent,
        sessionExpirySeconds,
        subscriptions,
        queued,
        inFlightMessages,
        messagesPerSecond,
        bytesPerSecond);
  }
}
