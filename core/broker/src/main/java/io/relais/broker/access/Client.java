package io.relais.broker.access;

import static java.util.Objects.requireNonNullElse;

import io.relais.protocol.Mount;
import io.relais.protocol.ProtocolVersion;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client, as access control sees it.
///
/// @param clientId the client ID, chosen by the client or by the broker
/// @param username the user name after the login, or null if there is none
/// @param certificate the client certificate, which TLS has verified
/// @param listener the name of the listener
/// @param anonymousAllowed whether the listener accepts clients without credentials
/// @param grant what the authentication source has reported in addition to the user name, such as
///   groups
/// @param forwarded whether the client appears to connect through a proxy
/// @param attachment the data that plugins keep about the connection, or null if there are no
///   plugins
/// @param mount the topic prefix of the client's tenant, or null if the client has no tenant.
///   `clientId` includes this prefix
/// @param foreignOrigin whether the client is a web page that the listener does not trust. Any
///   website can make such attempts from the address of its visitor
public record Client(
    String clientId,
    @Nullable String username,
    ProtocolVersion version,
    SocketAddress address,
    @Nullable X509Certificate certificate,
    String listener,
    boolean anonymousAllowed,
    Grant grant,
    boolean forwarded,
    @Nullable Object attachment,
    @Nullable Mount mount,
    boolean foreignOrigin) {
  private static final int NETWORK_BYTES = 8;

  /// A client that does not appear to connect through a proxy.
  public Client(
      String clientId,
      @Nullable String username,
      ProtocolVersion version,
      SocketAddress address,
      @Nullable X509Certificate certificate,
      String listener,
      boolean anonymousAllowed,
      Grant grant) {
    this(
        clientId,
        username,
        version,
        address,
        certificate,
        listener,
        anonymousAllowed,
        grant,
        false,
        null,
        null,
        false);
  }

  /// A client with an empty [Grant].
  public Client(
      String clientId,
      @Nullable String username,
      ProtocolVersion version,
      SocketAddress address,
      @Nullable X509Certificate certificate,
      String listener,
      boolean anonymousAllowed) {
    this(clientId, username, version, address, certificate, listener, anonymousAllowed, Grant.NONE);
  }

  /// A client that has not sent a valid CONNECT.
  public static Client unknown(@Nullable String clientId, SocketAddress address) {
    return new Client(
        requireNonNullElse(clientId, ""),
        null,
        ProtocolVersion.MQTT_3_1_1,
        address,
        null,
        "",
        false);
  }

  /// Whether the client is on this machine. This includes clients on Unix sockets, which have no IP
  /// address.
  boolean isLocal() {
    return !forwarded
        && !foreignOrigin
        && (!(address instanceof InetSocketAddress) || Loopback.isAddress(address));
  }

  /// Returns the common name of the certificate, or null if there is none.
  public @Nullable String commonName() {
    return CertificateName.COMMON_NAME.of(certificate);
  }

  /// Returns the groups that access rules can match for this client: the groups of its stored user
  /// or those reported by its authentication source, and the organizational units in its
  /// certificate.
  public Set<String> groups() {
    Set<String> units = Groups.of(certificate);
    if (units.isEmpty()) {
      return grant.groups();
    }
    var all = new LinkedHashSet<>(grant.groups());
    all.addAll(units);
    return all;
  }

  /// Returns the key for per-address limits: an IPv4 address, or the first 64 bits of an IPv6
  /// address, because one customer usually gets that whole prefix. Empty for other kinds of
  /// addresses. Pages of foreign origins have a key of their own, so that a website cannot use up
  /// the limits of the other clients at its visitor's address.
  public String network() {
    return foreignOrigin ? "web page at " + addressPrefix() : addressPrefix();
  }

  private String addressPrefix() {
    InetAddress ip = address instanceof InetSocketAddress internet ? internet.getAddress() : null;
    return switch (ip) {
      case null -> "";
      case Inet6Address six ->
          HexFormat.of().formatHex(Arrays.copyOf(six.getAddress(), NETWORK_BYTES));
      default -> ip.getHostAddress();
    };
  }

  /// Formats an address as `192.0.2.1:40000`, `[2001:db8::1]:40000`, or the path of a Unix socket.
  public static String written(SocketAddress address) {
    if (address instanceof InetSocketAddress internet && internet.getAddress() != null) {
      String host = internet.getAddress().getHostAddress();
      return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + internet.getPort();
    }
    return address.toString();
  }

  public Client withUsername(@Nullable String name) {
    return with(name, grant);
  }

  public Client with(@Nullable String name, Grant granted) {
    return new Client(
        clientId,
        name,
        version,
        address,
        certificate,
        listener,
        anonymousAllowed,
        granted,
        forwarded,
        attachment,
        mount,
        foreignOrigin);
  }

  public Client withAttachment(Object attached) {
    return new Client(
        clientId,
        username,
        version,
        address,
        certificate,
        listener,
        anonymousAllowed,
        grant,
        forwarded,
        attached,
        mount,
        foreignOrigin);
  }

  /// Returns the client ID as the client knows it, without the prefix that its tenant adds.
  public String ownId() {
    return mount == null ? clientId : mount.unmountedId(clientId);
  }

  public Client named(String ownId, @Nullable Mount at) {
    return new Client(
        at == null ? ownId : at.mountedId(ownId),
        username,
        version,
        address,
        certificate,
        listener,
        anonymousAllowed,
        grant,
        forwarded,
        attachment,
        at,
        foreignOrigin);
  }
}
