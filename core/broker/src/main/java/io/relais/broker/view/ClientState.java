package io.relais.broker.view;

import io.relais.protocol.ProtocolVersion;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// A client at one moment. While it is not connected, only its stored session is known.
///
/// @param address null, like the version and the listener, if it is not connected
/// @param node to which it is connected; null: none
/// @param connectedAtMillis log time; 0: it is not connected
/// @param persistent whether the session outlives the connection
/// @param sessionExpirySeconds [io.relais.storage.Command#NEVER]: never
/// @param queuedMessages waiting to be sent, without those in flight
/// @param messagesPerSecond that it has published recently
/// @param bytesPerSecond of their payloads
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
