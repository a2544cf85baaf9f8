package io.relais.cluster.membership;

import io.relais.cluster.log.LogServer;
import io.relais.cluster.peer.NodeTls;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How the nodes of a cluster reach each other.
///
/// @param node the name of this node
/// @param bind the address where it listens for the others
/// @param address the address where the others reach it
/// @param configured the nodes that create the cluster, or that are asked for it
/// @param discovery a DNS name with the addresses of all nodes; null: there is none
/// @param tls null: the connections between the nodes are not encrypted
/// @param data the data directory
/// @param electionTimeout how long the others wait for a silent leader, at least
/// @param diskReserveBytes if less of the disk is free, messages are refused
/// @param log keeps the log; null: the nodes keep it themselves
public record ClusterSettings(
    String node,
    InetSocketAddress bind,
    InetSocketAddress address,
    Roster configured,
    @Nullable InetSocketAddress discovery,
    @Nullable NodeTls tls,
    Path data,
    Duration electionTimeout,
    long diskReserveBytes,
    @Nullable LogServer log) {

  /// Up to version 1.0, the log uses its own port: the port of the node plus this number.
  public static final int LOG_PORT_OFFSET = 100;

  public String logType() {
    return log == null ? Presence.OWN_LOG : log.type();
  }

  /// What an operator must write to get a type of log.
  public static String settingFor(String logType) {
    return logType.equals(Presence.OWN_LOG) ? "no cluster.log" : "a cluster.log of type " + logType;
  }

  /// The address of a node that is found by a DNS name, as Kubernetes names the pods of a service.
  public static InetSocketAddress addressBelow(InetSocketAddress discovery, String node) {
    return InetSocketAddress.createUnresolved(
        node + "." + discovery.getHostString(), discovery.getPort());
  }

  /// The addresses for the log.
  public static Map<String, InetSocketAddress> logAddresses(
      Map<String, InetSocketAddress> members) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    members.forEach((name, at) -> addresses.put(name, logAddress(at)));
    return addresses;
  }

  public static InetSocketAddress logAddress(InetSocketAddress at) {
    return InetSocketAddress.createUnresolved(at.getHostString(), at.getPort() + LOG_PORT_OFFSET);
  }
}
