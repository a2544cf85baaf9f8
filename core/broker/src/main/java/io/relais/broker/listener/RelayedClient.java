package io.relais.broker.listener;

import io.relais.broker.access.Loopback;
import java.net.InetSocketAddress;

/// A browser whose MQTT connection the dashboard's port carries.
///
/// @param address never loopback: tunnels and proxies connect from there, and no rule for this
///   machine may apply to their clients. Such a client gets the address `0.0.0.0`
/// @param secure whether the browser uses TLS
public record RelayedClient(InetSocketAddress address, boolean secure) {
  public RelayedClient {
    if (Loopback.isAddress(address)) {
      address = new InetSocketAddress("0.0.0.0", address.getPort());
    }
  }

  /// Whether a listener can apply its rules to such a client, which has neither a certificate nor a
  /// PROXY header.
  public static boolean fits(ListenerSettings listener) {
    TlsSettings tls = listener.tls();
    return listener.transport().isWebSocket()
        && !listener.proxyProtocol()
        && (tls == null || tls.clientCertificate() != ClientCertificate.REQUIRED);
  }
}
