package io.relais.broker.listener;

import io.relais.broker.settings.Transport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The configuration of a listener.
///
/// @param name the name for logs and metrics
/// @param transport how clients connect
/// @param bind `host:port`, see [BindAddress], or the path of a Unix domain socket
/// @param allowAnonymous whether clients may connect without a user name
/// @param allowLocalAnonymous whether clients on loopback may connect without a user name
/// @param path the path for WebSocket. Ignored for other transports
/// @param maximumConnections the maximum number of open connections, at least 1
/// @param connectionsPerSecond the maximum number of new connections per second, which may all
///   arrive at once, or 0 for no limit
/// @param maximumPacketBytes the maximum size of an MQTT packet
/// @param connectTimeout the time allowed from accepting a connection until its CONNECT is
///   complete, including all handshakes
/// @param proxyProtocol whether all connections must begin with a PROXY header (version 1 or 2)
/// @param trustedProxies the addresses of proxies whose PROXY header or X-Forwarded-For is used
/// @param allowedOrigins websites that may open a WebSocket, such as `https://app.example.com`. The
///   listener's own origin and loopback are always allowed. `http://*:18083` allows pages from port
///   18083 of the host that the WebSocket connects to. `*` allows all websites
/// @param tls the TLS settings, or null for transports without TLS
/// @param anyPath whether WebSocket is accepted on all paths
/// @param handshakeTimeout the time allowed from when the listener starts to respond to a TLS
///   ClientHello until CONNECT is complete. It replaces `connectTimeout` from that point
/// @param tlsRecordBytes the size up to which packets are combined in one TLS record
/// @param hasOwnPayloadLimit whether `maximumPacketBytes` comes from this listener's own
///   `payload-bytes` setting rather than from the node-wide limit
/// @param psk the pre-shared keys, which the `tls` transport can use instead of `tls`, or null
public record ListenerSettings(
    String name,
    Transport transport,
    String bind,
    boolean allowAnonymous,
    boolean allowLocalAnonymous,
    String path,
    int maximumConnections,
    int connectionsPerSecond,
    int maximumPacketBytes,
    Duration connectTimeout,
    boolean proxyProtocol,
    List<String> trustedProxies,
    List<String> allowedOrigins,
    @Nullable TlsSettings tls,
    boolean anyPath,
    Reach reach,
    Duration handshakeTimeout,
    ProxyTls proxyTls,
    int tlsRecordBytes,
    boolean hasOwnPayloadLimit,
    @Nullable PskSettings psk) {

  /// The name of the listener that the bridges of this node connect to.
  public static final String OF_BRIDGES = "(bridges)";

  /// The operating system's limit for the path of a Unix socket, excluding the terminating NUL.
  private static final int UNIX_PATH_BYTES_MAX = 107;

  public ListenerSettings {
    trustedProxies = List.copyOf(trustedProxies);
    allowedOrigins = List.copyOf(allowedOrigins);
    check(!name.isBlank(), "?", "it has no name");
    check(!bind.isBlank(), name, "it has no bind address");
    if (transport == Transport.UNIX) {
      int bytes = bind.getBytes(StandardCharsets.UTF_8).length;
      check(
          bytes <= UNIX_PATH_BYTES_MAX,
          name,
          "the path "
              + bind
              + " has "
              + bytes
              + " bytes; the limit for a Unix socket is "
              + UNIX_PATH_BYTES_MAX);
    } else {
      valid(name, bind, BindAddress::parse);
    }
    if (transport.isWebSocket()) {
      check(
          path.startsWith("/") && path.indexOf('?') < 0 && path.indexOf('#') < 0,
          name,
          "path '" + path + "' is not a path such as /mqtt");
    }
    check(
        psk == null || (transport == Transport.TLS && tls == null),
        name,
        "pre-shared keys need the TLS transport, without a certificate");
    check(
        transport.isSecure() == (tls != null || psk != null),
        name,
        transport.isSecure()
            ? "transport " + transport + " needs a certificate and a private key"
            : "transport " + transport + " takes no certificate");
    check(
        maximumConnections > 0,
        name,
        "maximum-connections is " + maximumConnections + ", not 1 or more");
    check(
        connectionsPerSecond >= 0,
        name,
        "connection-rate is " + connectionsPerSecond + ", not 0 (unlimited) or more");
    check(
        maximumPacketBytes > 0,
        name,
        "maximum-packet-size is " + maximumPacketBytes + ", not 1 or more");
    check(
        connectTimeout.isPositive(),
        name,
        "connect-timeout is " + connectTimeout + ", not positive");
    check(
        !proxyProtocol || transport == Transport.UNIX || !trustedProxies.isEmpty(),
        name,
        "proxy-protocol without trusted-proxies refuses everyone; name the proxies' addresses");
    valid(name, trustedProxies, AddressRanges::parse);
    valid(name, allowedOrigins, OriginRule::of);
  }

  /// Creates settings that accept WebSocket on only one path, and accept clients on all network
  /// interfaces.
  public ListenerSettings(
      String name,
      Transport transport,
      String bind,
      boolean allowAnonymous,
      boolean allowLocalAnonymous,
      String path,
      int maximumConnections,
      int connectionsPerSecond,
      int maximumPacketBytes,
      Duration connectTimeout,
      boolean proxyProtocol,
      List<String> trustedProxies,
      List<String> allowedOrigins,
      @Nullable TlsSettings tls) {
    this(
        name,
        transport,
        bind,
        allowAnonymous,
        allowLocalAnonymous,
        path,
        maximumConnections,
        connectionsPerSecond,
        maximumPacketBytes,
        connectTimeout,
        proxyProtocol,
        trustedProxies,
        allowedOrigins,
        tls,
        false,
        Reach.ANY,
        connectTimeout,
        ProxyTls.OPTIONAL,
        TlsRecords.BYTES_DEFAULT,
        false,
        null);
  }

  public static ListenerSettings ofBridges(int maximumPacketBytes) {
    return new ListenerSettings(
        OF_BRIDGES,
        Transport.TCP,
        "127.0.0.1:0",
        false,
        false,
        "",
        16,
        0,
        maximumPacketBytes,
        Duration.ofSeconds(30),
        false,
        List.of(),
        List.of(),
        null,
        false,
        Reach.ipv4(null),
        Duration.ofSeconds(30),
        ProxyTls.OPTIONAL,
        TlsRecords.BYTES_DEFAULT,
        false,
        null);
  }

  /// Whether an open listener can change between these settings and `before` without a new socket.
  public boolean needsNoOtherSocket(ListenerSettings before) {
    return equals(
        new ListenerSettings(
            before.name,
            before.transport,
            before.bind,
            before.allowAnonymous,
            before.allowLocalAnonymous,
            before.path,
            maximumConnections,
            connectionsPerSecond,
            maximumPacketBytes,
            connectTimeout,
            before.proxyProtocol,
            before.trustedProxies,
            before.allowedOrigins,
            before.tls,
            before.anyPath,
            before.reach,
            handshakeTimeout,
            before.proxyTls,
            tlsRecordBytes,
            hasOwnPayloadLimit,
            before.psk));
  }

  private static void check(boolean isValid, String name, String message) {
    if (!isValid) {
      throw new IllegalArgumentException("listener " + name + ": " + message);
    }
  }

  private static <T> void valid(String name, T value, Consumer<T> parse) {
    try {
      parse.accept(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("listener " + name + ": " + e.getMessage(), e);
    }
  }

  /// Estimates the memory that a connection needs before login: the TLS engine with an incomplete
  /// record, and the head of an HTTP request.
  public int strangerBytes() {
    return strangerBytes(transport);
  }

  static int strangerBytes(Transport transport) {
    return (transport.isSecure() ? 48 * 1024 : 0)
        + (transport.isWebSocket() ? RequestHead.BYTES_MAX : 0);
  }
}
