package io.relais.spi;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The connection of an MQTT client, as seen by a plugin. Two instances are equal if they represent
/// the same connection. Instances are thread-safe.
///
/// Only Relais implements this interface. The default methods exist to simplify stubs in tests.
public interface Client {
  /// The options that a client requested in its CONNECT packet. If an MQTT 5 property is absent, as
  /// it always is with MQTT 3, the component has the default value from the MQTT 5 standard.
  ///
  /// @param cleanStart The Clean Start flag, which MQTT 3 calls Clean Session.
  /// @param keepAlive The requested keep-alive interval. Zero means no keep-alive.
  /// @param sessionExpiry The requested Session Expiry Interval. The default is zero.
  /// @param receiveMaximum How many unacknowledged QoS 1 and 2 messages the client accepts at once.
  ///   The default is 65,535.
  /// @param maximumPacketSize The size of the largest packet that the client accepts, in bytes. The
  ///   default is 268,435,460, the limit of the protocol.
  /// @param userProperties The user properties. Relais keeps at most 64, and only as many as fit
  ///   into 8,192 characters.
  record Connect(
      boolean cleanStart,
      Duration keepAlive,
      Duration sessionExpiry,
      int receiveMaximum,
      long maximumPacketSize,
      List<Message.UserProperty> userProperties) {
    /// The options of a client that requests a clean start and leaves everything else at its
    /// default. Relais uses them when an operator asks what a hypothetical client would be allowed
    /// to do (`relais ctl explain`), because such a client has sent no CONNECT packet.
    public static final Connect PLAIN =
        new Connect(true, Duration.ZERO, Duration.ZERO, 65_535, 268_435_460, List.of());
  }

  /// Returns the MQTT client ID.
  String clientId();

  /// Returns the user name that the client has logged in with, or null if the client is anonymous
  /// or has not logged in yet.
  @Nullable String username();

  /// Returns the client's network address. Behind a proxy that uses the PROXY protocol, this is the
  /// address of the client, not of the proxy.
  SocketAddress address();

  /// Returns the client's certificate, which was verified in the TLS handshake, or null if it has
  /// none.
  @Nullable X509Certificate certificate();

  /// Returns the name of the listener (the configured network endpoint, such as a TCP port) that
  /// accepted the connection.
  String listener();

  /// Returns the names of the user groups that the client belongs to, which access rules can refer
  /// to. They come from the client's login, and from the organizational units (`OU`) of its
  /// certificate.
  Set<String> groups();

  /// Returns the MQTT version of the connection: `3.1`, `3.1.1` or `5.0`.
  default String protocolVersion() {
    return "5.0";
  }

  /// Returns the options from the client's CONNECT packet.
  default Connect connect() {
    return Connect.PLAIN;
  }

  /// Returns a mutable map for your own data about this connection, for example to pass data from
  /// an authenticator to an authorizer. The map is thread-safe, and does not accept null keys or
  /// values. All plugins share it, so choose distinctive keys.
  ///
  /// @throws UnsupportedOperationException If this client is a test stub that does not override the
  ///   method.
  default Map<String, Object> attributes() {
    throw new UnsupportedOperationException("This stub client has no attributes");
  }

  /// Returns the node that the client is connected to.
  ///
  /// @throws UnsupportedOperationException If this client is a test stub that does not override the
  ///   method.
  default Broker broker() {
    throw new UnsupportedOperationException("This stub client has no broker");
  }
}
