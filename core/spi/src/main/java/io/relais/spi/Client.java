package io.relais.spi;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An MQTT client, as a plugin sees it. Only Relais implements this.
public interface Client {
  String clientId();

  /// The name that the client has logged in with; null: none, or it has not logged in yet.
  @Nullable String username();

  /// Where it connects from. Behind a proxy with the PROXY protocol, this is its own address.
  SocketAddress address();

  /// Its certificate, which TLS has checked; null: none.
  @Nullable X509Certificate certificate();

  /// The name of the listener.
  String listener();

  /// From its login and its certificate.
  Set<String> groups();
}
