package io.relais.broker.listener;

import io.relais.broker.access.Loopback;
import java.net.InetSocketAddress;

/// A browser whose MQTT connection is relayed through the dashboard's port.
///
/// @param address the browser's address. A loopback address is replaced with `0.0.0.0`, because
///   tunnels and proxies connect from loopback, and rules for local clients must not apply to their
///   clients
/// @param secure whether the browser uses TLS
public record RelayedClient(InetSocketAddress address, boolean secure) {
  public RelayedClient {
    if (Loopback.isAddress(address)) {
      address = new InetSocketAddress("0.0.0.0", address.getPort());
    }
  }

  /// Whether a listener can apply its rules to a relayed client, which has neither a certificate
  /// nor a PROXY header.
  public static boolean fits(ListenerSettings listener) {
    TlsSettings tls = listener.tls();
    return listener.transport().isWebSocket()
        && !listener.proxyProtocol()
        && (tls == null || tls.clientCertificate() != ClientCertificate.REQUIRED);
  }
}
