package io.relais.manager.deployment;

import io.relais.manager.host.Script;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Installs the one address of a cluster on its hosts, with the script `relais-address`.
///
/// Owner: the thread that runs the command.
public final class SharedAddress {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);

  /// How long a host waits to hear from a holder before it takes the address, with a margin.
  private static final Duration TAKEOVER_TIME = Duration.ofSeconds(5);

  private final @Nullable String address;
  private final List<Installation> nodes;
  private final Steps steps;

  /// @param address the desired address, or null for none
  SharedAddress(@Nullable String address, List<Installation> nodes, Steps steps) {
    this.address = address;
    this.nodes = nodes;
    this.steps = steps;
  }

  private static String script() throws IOException {
    return Script.of(Map.of(), "relais-address");
  }

  /// Returns the nodes that were not set up for the address when the command began.
  private List<Installation> lacking() {
    return nodes.stream()
        .filter(node -> !node.lastSurvey().sharedAddress().equals(address))
        .toList();
  }

  /// Fails unless the address is on the network of every host, and either free or the group's own.
  void check() throws IOException {
    List<Installation> lacking = lacking();
    if (address == null || lacking.isEmpty()) {
      return;
    }
    String command = lacking.size() == nodes.size() ? "probe" : "interface";
    steps.runReadOnly(
        "check the address " + address,
        () ->
            steps.each(lacking, node -> node.query("relais_address", script(), command, address)));
  }

  void apply() throws IOException {
    if (address == null) {
      steps.each(
          nodes.stream().filter(node -> !node.lastSurvey().sharedAddress().isEmpty()).toList(),
          node -> steps.step(node, "remove the shared address", () -> node.call("remove_address")));
      return;
    }
    List<Installation> outdated = new ArrayList<>();
    for (Installation node : nodes) {
      if (!node.lastSurvey().sharedAddress().equals(address)
          || !node.query("relais_address", script(), "state", address, portOf(node))
              .equals("current")) {
        outdated.add(node);
      }
    }
    steps.each(outdated, node -> install(node, address));
    if (!outdated.isEmpty()) {
      steps.step("wait until one instance has " + address, () -> awaitOneHolder(address));
    }
  }

  private static String portOf(Installation node) {
    return Integer.toString(node.instance.ports().dashboard());
  }

  private void install(Installation node, String ip) throws IOException {
    steps.step(
        node,
        "set up keepalived for " + ip,
        () -> node.callLong(null, "install_address", script(), ip, portOf(node)));
  }

  private void awaitOneHolder(String ip) throws IOException {
    steps.pause(TAKEOVER_TIME);
    if (steps.await(ELECTION_TIMEOUT, () -> holders(ip).size() == 1)) {
      return;
    }
    List<String> holders = holders(ip);
    if (holders.isEmpty()) {
      throw new IOException(
          "no instance has taken the address; see `journalctl -u relais-address` on a host");
    }
    // The hosts that had the address before keep it, because devices depend on them.
    steps.each(lacking(), node -> node.call("remove_address"));
    throw new IOException(describeConflict(ip, holders) + ", and run the command again");
  }

  private List<String> holders(String ip) throws IOException {
    List<String> names = new ArrayList<>();
    for (Installation node : nodes) {
      if (node.holds(ip)) {
        names.add(node.name());
      }
    }
    return names;
  }

  public static String describeConflict(String ip, List<String> holders) {
    return "%s all have the shared address %s. Let VRRP (IP protocol 112, to 224.0.0.18) pass between the hosts"
        .formatted(String.join(", ", holders), ip);
  }
}
