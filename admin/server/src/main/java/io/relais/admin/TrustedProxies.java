package io.relais.admin;

import io.relais.broker.access.AddressRange;
import io.relais.broker.access.Forwarding;
import io.relais.node.config.AdminConfiguration;
import io.relais.rest.http.Exchange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Interprets the requests that come through a trusted reverse proxy. Immutable.
record TrustedProxies(List<AddressRange> networks, List<String> frameAncestors) {
  static final TrustedProxies NONE = new TrustedProxies(List.of(), List.of());

  static TrustedProxies of(AdminConfiguration settings) {
    return new TrustedProxies(
        settings.trustedProxies().stream().map(AddressRange::parse).toList(),
        settings.frameAncestors());
  }

  private boolean isFromTrustedProxy(Exchange exchange) {
    return isTrusted(exchange.getRemoteAddress());
  }

  private boolean isTrusted(InetSocketAddress address) {
    return networks.stream().anyMatch(network -> network.contains(address));
  }

  /// Returns the client address that a trusted proxy reports, or else the remote address of the
  /// connection.
  InetSocketAddress clientOf(Exchange exchange) {
    InetAddress reported =
        isFromTrustedProxy(exchange)
            ? Forwarding.client(
                name -> exchange.getRequestHeaders().getOrDefault(name, List.of()),
                hop -> isTrusted(new InetSocketAddress(hop, 0)))
            : null;
    return reported == null ? exchange.getRemoteAddress() : new InetSocketAddress(reported, 0);
  }

  /// Replaces the `Host` header with `X-Forwarded-Host`, the host that the browser requested, if
  /// the request comes from a trusted proxy.
  void restoreHost(Exchange exchange) {
    String host = exchange.getRequestHeaders().getFirst("X-Forwarded-Host");
    if (host != null && isFromTrustedProxy(exchange)) {
      exchange.getRequestHeaders().set("Host", host.split(",", 2)[0].strip());
    }
  }

  /// Returns the `frame-ancestors` value for the content security policy, or null if no page may
  /// show the response in a frame.
  @Nullable String ancestorsFor(Exchange exchange) {
    return frameAncestors.isEmpty() || !isFromTrustedProxy(exchange)
        ? null
        : frameAncestors.stream()
            .map(ancestor -> ancestor.equals("self") ? "'self'" : ancestor)
            .collect(Collectors.joining(" "));
  }
}
