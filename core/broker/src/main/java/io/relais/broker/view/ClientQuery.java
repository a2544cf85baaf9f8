package io.relais.broker.view;

import io.relais.broker.access.AddressRange;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Selects clients; a value that is null selects all. The user and the address are known only of
/// clients that are connected.
///
/// @param connected whether the client is connected
/// @param username under which it authenticated
/// @param address from which it connected
public record ClientQuery(
    @Nullable Boolean connected, @Nullable String username, @Nullable AddressRange address) {

  public boolean matches(ClientState client) {
    return matches(client.isConnected(), client.username(), client.address());
  }

  public boolean matches(
      boolean isConnected, @Nullable String usernameOfClient, @Nullable SocketAddress from) {
    return (connected == null || connected == isConnected)
        && (username == null || username.equals(usernameOfClient))
        && (address == null || address.contains(from));
  }
}
