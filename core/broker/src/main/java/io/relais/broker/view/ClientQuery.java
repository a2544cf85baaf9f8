package io.relais.broker.view;

import io.relais.broker.access.AddressRange;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Criteria for selecting clients. A null criterion matches all clients. The user name and the
/// address are known only for connected clients.
///
/// @param connected whether the client is connected
/// @param username the user name that the client authenticated with
/// @param address the address range that the client connected from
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
