package io.relais.manager.group;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Describes to the user which networks can reach which ports of the machines, and whether devices
/// use TLS.
///
/// @param firewall the firewall's openings, or an empty list if they are unknown
public record Exposure(Group group, List<Opening> firewall) {
  public static final String EVERYBODY = "0.0.0.0/0";

  public record Opening(String ports, String network) {}

  /// Validates a network that the user has entered. Appends the prefix length to a single address.
  static String network(String typed) {
    String[] parts = typed.split("/", 2);
    int bits = typed.contains(":") ? 128 : 32;
    String mistake = "'" + typed + "' is not a network; write it like 203.0.113.0/24";
    try {
      var _ = InetAddress.ofLiteral(parts[0]);
    } catch (IllegalArgumentException _) {
      throw new InvalidInputException(mistake);
    }
    Group.require(bits == 128 || parts[0].matches("\\d+(\\.\\d+){3}"), mistake);
    if (parts.length == 1) {
      return typed + "/" + bits;
    }
    Group.require(parts[1].matches("\\d{1,3}") && Integer.parseInt(parts[1]) <= bits, mistake);
    return typed;
  }

  public List<String> lines() {
    Map<String, String> services = services();
    List<Opening> openings =
        firewall.isEmpty()
            ? services.keySet().stream().map(port -> new Opening(port, EVERYBODY)).toList()
            : firewall;
    Map<String, Set<String>> byAudience = new LinkedHashMap<>();
    for (Opening opening : openings) {
      String service = services.get(opening.ports());
      byAudience
          .computeIfAbsent(audience(opening.network()), _ -> new LinkedHashSet<>())
          .add("  " + opening.ports() + (service == null ? "" : " (" + service + ")"));
    }
    List<String> lines = new ArrayList<>();
    byAudience.forEach(
        (audience, ports) -> {
          lines.add("Ports open to " + audience + ":");
          lines.addAll(ports);
        });
    if (group.instances().stream().anyMatch(group::hasOwnListeners)) {
      lines.add(
          "The listeners in your settings determine which ports serve devices, and whether they use TLS.");
    }
    if (group.instances().stream().anyMatch(group::hasPlain)) {
      lines.add(
          "warning: without TLS, passwords and messages cross the network unencrypted"
              + (group.image() == null ? "; see `devices` in docs/cloud.md" : ""));
    }
    return lines;
  }

  private String audience(String network) {
    if (firewall.isEmpty()) {
      return "the whole internet, unless your module has a firewall";
    }
    return network.endsWith("/0") ? "the whole internet" : network;
  }

  /// Returns the name of the service on each port.
  private Map<String, String> services() {
    Map<String, String> all = new LinkedHashMap<>(Map.of("22", "SSH"));
    for (Instance instance : group.instances()) {
      if (group.hasPlain(instance)) {
        all.put("" + instance.ports().mqtt(), "MQTT");
        all.put("" + instance.ports().websocket(), "WebSocket");
      }
      if (group.hasTls(instance)) {
        all.put("" + Instance.Ports.MQTT_TLS, "MQTT, TLS");
        all.put("" + Instance.Ports.WEBSOCKET_TLS, "WebSocket, TLS");
      }
      if (group.dashboard() == Group.Dashboard.HTTPS) {
        all.put("" + instance.ports().dashboard(), "dashboard, TLS");
      }
      if (group.instances().size() > 1) {
        all.put("" + instance.ports().cluster(), "cluster, TLS");
      }
    }
    return all;
  }
}
