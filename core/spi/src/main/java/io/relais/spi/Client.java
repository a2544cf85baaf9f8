package io.relais.spi;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An MQTT client, as a plugin sees it. Two are equal if they stand for the same connection. Only
/// Relais implements this; the defaults are for stand-ins in tests.
public interface Client {
  /// What a client has asked for in CONNECT. Without a property of MQTT 5, it has the default of
  /// the standard.
  ///
  /// @param userProperties as many as fit into 8,192 characters, and at most 64
  record Connect(
      boolean cleanStart,
      Duration keepAlive,
      Duration sessionExpiry,
      int receiveMaximum,
      long maximumPacketSize,
      List<Message.UserProperty> userProperties) {
    /// For a client that only *explain* imagines.
    public static final Connect PLAIN =
        new Connect(true, Duration.ZERO, Duration.ZERO, 65_535, 268_435_460, List.of());
  }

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

  /// `3.1`, `3.1.1` or `5.0`.
  default String protocolVersion() {
    return "5.0";
  }

  default Connect connect() {
    return Connect.PLAIN;
  }

  /// For what you want to remember about this connection. All plugins share the map, and any thread
  /// may change it.
  default Map<String, Object> attributes() {
    throw new UnsupportedOperationException("This stub client has no attributes");
  }

  /// The node that it is connected to.
  default Broker broker() {
    throw new UnsupportedOperationException("This stub client has no broker");
  }
}
