package io.relais.manager.group;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// One node of a managed broker.
///
/// @param host the destination for `ssh`, or null for this machine or for a machine that Terraform
///   has yet to create
/// @param address the address at which clients reach the node. It is empty until Terraform has
///   created the machine
/// @param clusterAddress the address at which the other nodes reach the node, or null to use
///   `address`
/// @param settings Relais settings that override those shared by all nodes
public record Instance(
    String name,
    @Nullable String host,
    String address,
    @Nullable String clusterAddress,
    Ports ports,
    @Nullable ObjectNode settings) {
  static final String NEEDS_ADDRESS =
      " needs an address: a host name or an IP address, without a port";
  private static final String ADDRESS = "[\\w:][\\w.:-]*";

  /// @param cluster the port for connections between nodes
  public record Ports(int mqtt, int websocket, int dashboard, int cluster) {
    public static final Ports DEFAULTS = new Ports(1883, 8083, 18083, 7883);
    public static final int MQTT_TLS = 8883;
    public static final int WEBSOCKET_TLS = 8084;

    public Ports {
      Group.require(
          IntStream.of(mqtt, websocket, dashboard, cluster)
                  .filter(port -> port > 0 && port < 65_536)
                  .distinct()
                  .count()
              == 4,
          "mqtt, websocket, dashboard and cluster must be different ports from 1 to 65535");
    }

    public List<Integer> all() {
      return List.of(mqtt, websocket, dashboard, cluster);
    }

    /// Returns the default ports if they are free on this machine, and otherwise the next free
    /// ports.
    ///
    /// @param taken the ports to avoid. The chosen ports are added to it
    public static Ports free(Set<Integer> taken) {
      return new Ports(
          next(DEFAULTS.mqtt, taken),
          next(DEFAULTS.websocket, taken),
          next(DEFAULTS.dashboard, taken),
          next(DEFAULTS.cluster, taken));
    }

    private static int next(int from, Set<Integer> taken) {
      int port = from;
      while (!isFree(port, taken)) {
        port++;
      }
      taken.add(port);
      return port;
    }

    private static boolean isFree(int port, Set<Integer> taken) {
      if (taken.contains(port)) {
        return false;
      }
      try (var _ = new ServerSocket(port)) {
        return true;
      } catch (IOException inUse) {
        return false;
      }
    }
  }

  public Instance {
    Group.require(
        name != null && name.matches("[A-Za-z0-9][\\w-]{0,63}"),
        "an instance needs a name of up to 64 letters, digits, - and _");
    if (host != null) {
      requireHost(host);
    }
    address = Objects.requireNonNullElse(address, "");
    Group.require(
        (address.isEmpty() || address.matches(ADDRESS))
            && (clusterAddress == null || clusterAddress.matches(ADDRESS)),
        name + NEEDS_ADDRESS);
    ports = Objects.requireNonNullElse(ports, Ports.DEFAULTS);
    Group.requireSettings(settings);
  }

  public static void requireHost(String host) {
    Group.require(
        host.matches("\\w[\\w.:@/\\[\\]-]*") && !host.matches("[^:]*:\\d+"),
        "'" + host + "' is not a host; write it like admin@10.0.0.1, or ssh://admin@10.0.0.1:2222");
  }

  public Instance withSettings(@Nullable ObjectNode own) {
    return new Instance(name, host, address, clusterAddress, ports, own);
  }

  public String mqtt() {
    return address.isEmpty() ? "" : joined(address, ports.mqtt);
  }

  public String httpsUrl() {
    return "https://" + joined(address, ports.dashboard);
  }

  public String peer() {
    return joined(peerHost(), ports.cluster);
  }

  public String peerHost() {
    return Objects.requireNonNullElse(clusterAddress, address);
  }

  public static String joined(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
