package io.relais.broker.listener;

import io.relais.broker.access.AddressRange;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A set of address ranges.
///
/// Owner: immutable.
final class AddressRanges {
  private final List<AddressRange> ranges;

  private AddressRanges(List<AddressRange> ranges) {
    this.ranges = ranges;
  }

  /// @throws IllegalArgumentException if a string is not a valid range. The message says why
  static AddressRanges parse(List<String> rangeStrings) {
    return new AddressRanges(rangeStrings.stream().map(AddressRange::parse).toList());
  }

  boolean contains(@Nullable SocketAddress address) {
    return ranges.stream().anyMatch(range -> range.contains(address));
  }

  boolean contains(InetAddress address) {
    return ranges.stream().anyMatch(range -> range.contains(address));
  }
}
