package io.relais.cli.manager;

import io.relais.manager.group.Group;
import io.relais.manager.group.InvalidInputException;
import java.io.Console;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that make a managed broker's dashboard reachable from the network.
final class DashboardOptions {
  @Option(
      names = "--dashboard",
      paramLabel = "https|loopback",
      description =
          "Open the dashboard and the API to the network with TLS, or close them again. New groups use loopback.")
  Group.@Nullable Dashboard access;

  @Option(
      names = "--dashboard-from",
      split = ",",
      paramLabel = "NETWORK",
      description =
          "In a cloud, the networks that the firewall admits to the dashboard, like 203.0.113.0/24.")
  List<String> networks = List.of();

  /// Returns the networks that may reach the dashboard. Prompts for them if the cloud firewall
  /// still needs them and there is a terminal.
  ///
  /// @return the networks, or an empty list to keep the current networks
  List<String> networksFor(Group group, boolean mayAsk) {
    if (access == null && !networks.isEmpty()) {
      throw new InvalidInputException("--dashboard-from needs --dashboard https");
    }
    Console console = Terminal.console();
    if (!networks.isEmpty()
        || access != Group.Dashboard.HTTPS
        || !group.lacksDashboardNetworks()
        || !mayAsk
        || console == null) {
      return networks;
    }
    String typed =
        console.readLine(
            "Which networks may reach the dashboard (like 203.0.113.0/24, or 0.0.0.0/0 for all)? ");
    return Stream.of(Objects.requireNonNullElse(typed, "").split("[,\\s]+"))
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
