package io.relais.broker.listener;

import io.relais.broker.access.Loopback;
import io.relais.broker.settings.ClientCertificate;
import java.net.InetSocketAddress;

/// A browser whose MQTT connection is relayed through the dashboard's port.
///
/// @param address the browser's address. A loopback address is replaced with `0.0.0.0`, because a
///   remote browser that uses a tunnel or proxy also appears to come from loopback, and must not
///   get the permissions of a local client
/// @param secure whether the browser uses TLS
public record RelayedClient(InetSocketAddress address, boolean secure) {
  public RelayedClient {
    if (Loopback.isAddress(address)) {
      address = new InetSocketAddress("0.0.0.0", address.getPort());
    }
  }

  /// Whether a listener can serve relayed browsers. It must use WebSocket, and must require neither
  /// a client certificate nor a PROXY header, because a relayed connection has neither.
  public static boolean fits(ListenerSettings listener) {
    TlsSettings tls = listener.tls();
    return listener.transport().isWebSocket()
        && !listener.proxyProtocol()
        && (tls == null || tls.clientCertificate() != ClientCertificate.REQUIRED);
  }
}
