package io.relais.broker.listener;

import io.netty.channel.socket.SocketProtocolFamily;
import org.jspecify.annotations.Nullable;

/// Narrows where a listener answers, beyond its address.
///
/// @param family null: `127.0.0.1` also answers on `::1`, and `0.0.0.0` on all of IPv6
/// @param device the name of a network interface; null: any
public record Reach(@Nullable SocketProtocolFamily family, @Nullable String device) {
  public static final Reach ANY = new Reach(null, null);

  public static Reach ipv4(@Nullable String device) {
    return new Reach(SocketProtocolFamily.INET, device);
  }

  public static Reach ipv6(@Nullable String device) {
    return new Reach(SocketProtocolFamily.INET6, device);
  }
}
