package io.relais.rest.http;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;

/// The block of addresses that a single client can choose from: an IPv4 address, or an IPv6 /64
/// network. All addresses in a block share the same limits.
public final class AddressBlock {
  private static final int NETWORK_BYTES = 8;

  private AddressBlock() {}

  public static String of(InetAddress address) {
    return address instanceof Inet6Address && !address.isLoopbackAddress()
        ? HexFormat.of().formatHex(address.getAddress(), 0, NETWORK_BYTES) + "/64"
        : address.getHostAddress();
  }
}
