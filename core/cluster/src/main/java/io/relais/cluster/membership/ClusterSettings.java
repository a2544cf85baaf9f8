package io.relais.cluster.membership;

import io.relais.cluster.log.LogServer;
import io.relais.cluster.peer.NodeTls;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How the nodes of a cluster reach each other.
///
/// @param node the name of this node
/// @param bind the address on which this node listens for other nodes
/// @param address the address at which other nodes reach this node
/// @param configured the configured nodes, which create the cluster or are contacted to find it
/// @param discovery a DNS name that resolves to the addresses of all nodes, or null
/// @param tls the TLS configuration, or null if connections between nodes are not encrypted
/// @param data the data directory
/// @param electionTimeout the minimum time that the other nodes wait for a silent leader
/// @param diskReserveBytes the free disk space below which messages are refused
/// @param log the external server that stores the log, or null if the nodes store it themselves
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

  public String logType() {
    return log == null ? Presence.OWN_LOG : log.type();
  }

  /// Describes the configuration that selects the given log type, for messages to the operator.
  public static String settingFor(String logType) {
    return logType.equals(Presence.OWN_LOG) ? "no cluster.log" : "a cluster.log of type " + logType;
  }

  /// Returns the address of a node as a subdomain of the discovery name, which is how Kubernetes
  /// names the pods of a service.
  public static InetSocketAddress addressBelow(InetSocketAddress discovery, String node) {
    return InetSocketAddress.createUnresolved(
        node + "." + discovery.getHostString(), discovery.getPort());
  }
}
