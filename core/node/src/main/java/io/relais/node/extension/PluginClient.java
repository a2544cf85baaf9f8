package io.relais.node.extension;

import io.relais.broker.access.Client;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client of the broker, as a plugin sees it.
final class PluginClient implements io.relais.spi.Client {
  private final Client client;

  PluginClient(Client client) {
    this.client = client;
  }

  @Override
  public String clientId() {
    return client.clientId();
  }

  @Override
  public @Nullable String username() {
    return client.username();
  }

  @Override
  public SocketAddress address() {
    return client.address();
  }

  @Override
  public @Nullable X509Certificate certificate() {
    return client.certificate();
  }

  @Override
  public String listener() {
    return client.listener();
  }

  @Override
  public Set<String> groups() {
    return client.groups();
  }

  @Override
  public String toString() {
    return "Client[%s]".formatted(clientId());
  }
}
