package io.relais.broker.listener;

import io.netty.util.AttributeKey;
import io.relais.broker.access.CertificateName;
import io.relais.broker.access.Loopback;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// The client at the other end of a connection, known after the handshake.
///
/// @param address the address of the client, which a trusted proxy can provide
/// @param socketAddress the other end of the socket, which may be a proxy
/// @param certificate the client certificate, verified against the listener's `ca`
/// @param listener the listener that accepted the connection
/// @param secure whether the client uses TLS, to this node or to a trusted proxy
/// @param forwarded whether there is any sign that the connection came through a proxy, trusted or
///   not
/// @param reportedName the user name that a trusted proxy has taken from the client's certificate,
///   or the identity of a pre-shared key if the listener uses it as the user name
/// @param relayed whether the client is a browser whose connection is relayed through the
///   dashboard's HTTP port, see [RelayedClient]
/// @param foreignOrigin the origin of a web page that the listener does not trust, or null. A
///   browser lends such a page its address and certificate, so only a password or a token counts
public record Peer(
    SocketAddress address,
    SocketAddress socketAddress,
    @Nullable X509Certificate certificate,
    ListenerSettings listener,
    boolean secure,
    boolean forwarded,
    @Nullable String reportedName,
    boolean relayed,
    @Nullable String foreignOrigin) {

  /// Set before the connection handler is added.
  public static final AttributeKey<Peer> KEY = AttributeKey.valueOf(Peer.class, "peer");

  /// The `System.nanoTime()` by which CONNECT must have arrived. Set only if the handshake used
  /// part of the connect timeout. Otherwise, the full timeout starts when the connection handler is
  /// added.
  public static final AttributeKey<Long> CONNECT_DEADLINE_NANOS =
      AttributeKey.valueOf(Peer.class, "connectDeadlineNanos");

  /// Creates a peer for a client that shows no sign of a proxy.
  public Peer(
      SocketAddress address,
      SocketAddress socketAddress,
      @Nullable X509Certificate certificate,
      ListenerSettings listener,
      boolean secure) {
    this(address, socketAddress, certificate, listener, secure, false, null, false, null);
  }

  /// Returns the user name that the client's certificate or pre-shared key proves, or null if the
  /// client must log in.
  public @Nullable String certifiedName() {
    TlsSettings tls = listener.tls();
    return reportedName != null || tls == null ? reportedName : tls.usernameFrom().of(certificate);
  }

  /// The common name of the certificate; null if there is none.
  public @Nullable String commonName() {
    return CertificateName.COMMON_NAME.of(certificate);
  }

  /// Whether this client may connect without a user name.
  public boolean mayBeAnonymous() {
    if (foreignOrigin != null) {
      return false;
    }
    return (listener.allowAnonymous() && !relayed)
        || (listener.allowLocalAnonymous()
            && !forwarded
            && Loopback.isAddress(address)
            && Loopback.isAddress(socketAddress));
  }
}
