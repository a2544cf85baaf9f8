package io.relais.broker;

import io.relais.protocol.ProtocolVersion;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.ClientState]
@Deprecated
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
    int inFlightMessages) {
  public boolean isConnected() {
    return node != null;
  }
}
