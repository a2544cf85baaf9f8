package io.relais.node.config;

import io.relais.broker.access.AddressRange;

/// Validates addresses and networks in CIDR notation.
final class Networks {
  private Networks() {}

  static boolean isNetwork(String text) {
    try {
      var unused = AddressRange.parse(text);
      return true;
    } catch (IllegalArgumentException notANetwork) {
      return false;
    }
  }
}
