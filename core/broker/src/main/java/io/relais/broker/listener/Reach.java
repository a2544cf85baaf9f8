package io.relais.broker.listener;

import io.netty.channel.socket.SocketProtocolFamily;
import org.jspecify.annotations.Nullable;

/// Restricts where a listener accepts connections, in addition to its bind address.
///
/// @param family the only IP family to accept. If null, a listener on `127.0.0.1` also listens on
///   `::1`, and a listener on `0.0.0.0` also listens on all IPv6 addresses
/// @param device the name of a network interface, or null for all interfaces
public record Reach(@Nullable SocketProtocolFamily family, @Nullable String device) {
  public static final Reach ANY = new Reach(null, null);

  public static Reach ipv4(@Nullable String device) {
    return new Reach(SocketProtocolFamily.INET, device);
  }

  public static Reach ipv6(@Nullable String device) {
    return new Reach(SocketProtocolFamily.INET6, device);
  }
}
