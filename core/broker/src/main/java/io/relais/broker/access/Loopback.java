package io.relais.broker.access;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Recognizes loopback names and addresses, without any DNS lookup.
public final class Loopback {
  private Loopback() {}

  /// @param host a name or an address. An IPv6 address may be in brackets
  public static boolean isHost(String host) {
    String bare =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    if (bare.toLowerCase(Locale.ROOT).equals("localhost")) {
      return true;
    }
    InetAddress address = literal(bare);
    return address != null && address.isLoopbackAddress();
  }

  public static boolean isAddress(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress internet
        && internet.getAddress() != null
        && internet.getAddress().isLoopbackAddress();
  }

  /// Parses an IP address, or returns null if the text is a name. An IPv4-mapped IPv6 address
  /// becomes an IPv4 address.
  public static @Nullable InetAddress literal(String text) {
    return NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text)
        ? NetUtil.createInetAddressFromIpAddressString(text)
        : null;
  }
}
