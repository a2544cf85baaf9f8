package io.relais.rest.http;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;

/// The addresses that one client can choose from, which share the same limits: an IPv4 address, or
/// an IPv6 network with 64 bits.
public final class AddressBlock {
  private static final int NETWORK_BYTES = 8;

  private AddressBlock() {}

  public static String of(InetAddress address) {
    return address instanceof Inet6Address && !address.isLoopbackAddress()
        ? HexFormat.of().formatHex(address.getAddress(), 0, NETWORK_BYTES) + "/64"
        : address.getHostAddress();
  }
}
