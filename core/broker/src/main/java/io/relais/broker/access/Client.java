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
/// @param clientId chosen by the client or by the broker
/// @param username the user name after the login; null: none
/// @param certificate the client certificate, which TLS has checked
/// @param listener the name of the listener
/// @param anonymousAllowed whether the listener accepts clients without credentials
/// @param grant what the source of authentication has said, in addition to the name
/// @param forwarded whether it shows a sign of a proxy
/// @param attachment what plugins know of its connection; null: there are none
/// @param mount that of its tenant, which is then a part of `clientId`; null: it has none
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
    @Nullable Mount mount) {
  private static final int NETWORK_BYTES = 8;

  /// A client without a tenant.
  public Client(
      String clientId,
      @Nullable String username,
      ProtocolVersion version,
      SocketAddress address,
      @Nullable X509Certificate certificate,
      String listener,
      boolean anonymousAllowed,
      Grant grant,
      boolean forwarded,
      @Nullable Object attachment) {
    this(
        clientId,
        username,
        version,
        address,
        certificate,
        listener,
        anonymousAllowed,
        grant,
        forwarded,
        attachment,
        null);
  }

  public Client(
      String clientId,
      @Nullable String username,
      ProtocolVersion version,
      SocketAddress address,
      @Nullable X509Certificate certificate,
      String listener,
      boolean anonymousAllowed,
      Grant grant,
      boolean forwarded) {
    this(
        clientId,
        username,
        version,
        address,
        certificate,
        listener,
        anonymousAllowed,
        grant,
        forwarded,
        null,
        null);
  }

  /// A client that shows no sign of a proxy.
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
        false);
  }

  /// A client without further details.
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

  /// A client that has not got as far as a valid CONNECT.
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

  /// Whether it is on this machine. That includes Unix sockets, which have no address.
  boolean isLocal() {
    return !forwarded && (!(address instanceof InetSocketAddress) || Loopback.isAddress(address));
  }

  /// The common name of the certificate; null if there is none.
  public @Nullable String commonName() {
    return CertificateName.COMMON_NAME.of(certificate);
  }

  /// The groups from its user or its source of authentication, and the organizational units in its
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

  /// The address for fair limits: an IPv4 address, or the first 64 bits of an IPv6 address, because
  /// one customer usually gets all of these. Empty for other kinds of addresses.
  public String network() {
    InetAddress ip = address instanceof InetSocketAddress internet ? internet.getAddress() : null;
    return switch (ip) {
      case null -> "";
      case Inet6Address six ->
          HexFormat.of().formatHex(Arrays.copyOf(six.getAddress(), NETWORK_BYTES));
      default -> ip.getHostAddress();
    };
  }

  /// An address as text: `192.0.2.1:40000`, `[2001:db8::1]:40000`, or the path of a Unix socket.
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
        mount);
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
        mount);
  }

  /// The client ID as the client knows it.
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
        at);
  }
}
