package io.relais.broker.access;

import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/// A range of addresses, written as `10.0.0.0/8` or `2001:db8::/32`, or a single address. An
/// IPv4-mapped IPv6 address counts as IPv4.
///
/// Owner: immutable.
public final class AddressRange {
  private final byte[] network;
  private final int bits;

  private AddressRange(byte[] network, int bits) {
    this.network = network;
    this.bits = bits;
  }

  /// @throws IllegalArgumentException if the text is invalid. The message says why
  public static AddressRange parse(String text) {
    int slash = text.indexOf('/');
    InetAddress address = Loopback.literal(slash < 0 ? text : text.substring(0, slash));
    if (address == null) {
      throw malformed(text);
    }
    byte[] network = unwrapped(address);
    int maxBits = network.length * 8;
    if (slash < 0) {
      return new AddressRange(network, maxBits);
    }
    int bits;
    try {
      bits = Integer.parseInt(text, slash + 1, text.length(), 10);
    } catch (NumberFormatException e) {
      throw malformed(text);
    }
    if (bits < 0 || bits > maxBits) {
      throw malformed(text);
    }
    return new AddressRange(network, bits);
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "'" + text + "' is not an address range; write 10.0.0.0/8, 2001:db8::/32 or one address");
  }

  /// Returns the address length and the network bits, like `4:00001010` for `10.0.0.0/8`. The
  /// result for a range that contains this one is a prefix of it.
  String bitString() {
    var text = new StringBuilder(network.length + ":");
    for (int bit = 0; bit < bits; bit++) {
      text.append((network[bit / 8] >> (7 - bit % 8)) & 1);
    }
    return text.toString();
  }

  public boolean contains(@Nullable SocketAddress other) {
    return other instanceof InetSocketAddress internet
        && internet.getAddress() != null
        && contains(internet.getAddress());
  }

  public boolean contains(InetAddress other) {
    byte[] address = unwrapped(other);
    if (address.length != network.length) {
      return false;
    }
    int whole = bits >> 3;
    for (int i = 0; i < whole; i++) {
      if (address[i] != network[i]) {
        return false;
      }
    }
    int rest = bits & 7;
    return rest == 0 || ((address[whole] ^ network[whole]) & 0xFF) >>> (8 - rest) == 0;
  }

  /// The first address of the range.
  InetAddress first() {
    return address(network);
  }

  /// Normalizes an address as [#first()] does: an IPv4-mapped IPv6 address becomes an IPv4 address.
  static InetAddress plain(InetAddress address) {
    return address instanceof Inet4Address ? address : address(unwrapped(address));
  }

  private static InetAddress address(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has 4 or 16 bytes", e);
    }
  }

  private static byte[] unwrapped(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (bytes.length != 16 || bytes[10] != -1 || bytes[11] != -1) {
      return bytes;
    }
    for (int i = 0; i < 10; i++) {
      if (bytes[i] != 0) {
        return bytes;
      }
    }
    return new byte[] {bytes[12], bytes[13], bytes[14], bytes[15]};
  }

  /// Returns the range in the notation that [#parse] accepts.
  @Override
  public String toString() {
    String address = NetUtil.toAddressString(first());
    return bits == network.length * 8 ? address : address + "/" + bits;
  }
}
