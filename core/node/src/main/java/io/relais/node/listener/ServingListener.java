package io.relais.node.listener;

import io.relais.api.Certificate;
import io.relais.api.Listener;
import io.relais.broker.settings.HostPort;
import io.relais.node.config.ListenerConfiguration;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An open listener.
///
/// @param address the bound address, with the actual port even if port 0 was configured
/// @param connections the number of open connections
public record ServingListener(
    ListenerConfiguration listener,
    SocketAddress address,
    int connections,
    @Nullable Certificate certificate) {
  public Listener toApi(String node) {
    return new Listener(
        listener.name(),
        listener.transport().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        listener.bind(),
        address instanceof InetSocketAddress internet
            ? new HostPort(internet.getAddress().getHostAddress(), internet.getPort()).toString()
            : listener.bind(),
        listener.allowAnonymous(),
        listener.acceptsLocalAnonymous(),
        connections,
        certificate,
        hosts(),
        node,
        listener.name().endsWith(listener.path()) ? null : listener.path(),
        listener.acceptsRemoteAnonymous(),
        listener.psk() == null
            ? null
            : listener.psk().identityAsUsername() ? "identity-as-username" : "with-login");
  }

  private @Nullable List<String> hosts() {
    if (!(address instanceof InetSocketAddress at) || !at.getAddress().isAnyLocalAddress()) {
      return null;
    }
    try {
      return OwnAddresses.list().stream().map(InetAddress::getHostAddress).toList();
    } catch (SocketException e) {
      return List.of(); // Java throws this exception on a machine that has no network
    }
  }
}
