package io.relais.cli.manager;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that gives a managed cluster one address.
final class AddressOption {
  @Option(
      names = "--address",
      paramLabel = "IP",
      description =
          "A free IPv4 address on the hosts' network, which keepalived moves to a node that is ready."
              + " For an installed group, the change is applied at once. 'none' removes the address.")
  private @Nullable String given;

  boolean isGiven() {
    return given != null;
  }

  /// @return null for no address
  @Nullable String value() {
    return "none".equals(given) ? null : given;
  }
}
