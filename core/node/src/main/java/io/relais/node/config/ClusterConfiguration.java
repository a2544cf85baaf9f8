package io.relais.node.config;

import io.relais.broker.settings.HostPort;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.peer.Roster;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster settings: the other nodes, and how they reach this node.
public record ClusterConfiguration(
    @Key(
            value =
                "Address on which this node listens for other nodes."
                    + " Default: the address at which other nodes reach this node.",
            setBy = SetBy.FILE)
        @Nullable HostPort bind,
    @Key(
            value =
                "All nodes, including this one, each with the address at which other nodes reach it: `{"
                    + " n1: \"127.0.0.1:7883\", n2: \"127.0.0.1:7884\" }`. Each name is a `node.id`. A"
                    + " three-node cluster survives the failure of one node; a two-node cluster does not. A"
                    + " node uses this list only to create or find its cluster. Later, change the members with"
                    + " `relais ctl cluster`.",
            setBy = SetBy.FILE)
        List<Member> members,
    @Key(
            value = "Discovers the nodes through DNS, instead of `members`. Requires `tls`.",
            setBy = SetBy.FILE)
        @Nullable DiscoveryConfiguration discovery,
    @Key(
            value =
                "Address at which clients reach this node. A draining node redirects its MQTT 5 clients"
                    + " to this address. Default: the address of the first listener that other machines can"
                    + " reach, or of the first listener if none is reachable.",
            setBy = SetBy.FILE)
        @Nullable HostPort clientAddress,
    @Key(
            value =
                "Encrypts traffic between nodes. Required unless all nodes run on one machine. Without"
                    + " TLS, any program on that machine can read and change everything in the cluster."
                    + " `relais certs --cluster n1,n2,n3` creates the files.",
            setBy = SetBy.FILE)
        @Nullable ClusterTlsConfiguration tls,
    @Key(
            value =
                "Stores the cluster log in Kafka, RabbitMQ or Redis. By default, the nodes store the log"
                    + " themselves. See [external-log.md](external-log.md).",
            setBy = SetBy.FILE)
        @Nullable ClusterLogConfiguration log) {
  public ClusterConfiguration {
    members = List.copyOf(members);
    Violations violations = new Violations();
    violations.require(
        discovery != null || !members.isEmpty(),
        "members",
        "is empty; list all nodes, including this one, or set `discovery`");
    violations.require(
        discovery == null || members.isEmpty(),
        "members",
        "is set together with `discovery`; use one of them",
        "discovery");
    violations.require(
        discovery == null || tls != null,
        "discovery",
        "can find nodes on other machines, so the nodes need `tls`; `relais certs --cluster` creates certificates",
        "tls");
    Set<String> names = new HashSet<>();
    for (Member member : members) {
      violations.require(
          names.add(member.name()),
          "members",
          "lists '%s' twice; give each node a unique name".formatted(member.name()));
      violations.require(
          tls != null || member.at().isLoopback(),
          "members",
          "has %s at %s, which is not on this machine, so the nodes need `tls`; `relais certs --cluster` creates certificates"
              .formatted(member.name(), member.at()),
          "tls");
    }
    violations.require(
        tls != null || bind == null || bind.isLoopback(),
        "bind",
        "is %s, where other machines can connect, so the nodes need `tls`; `relais certs --cluster` creates certificates"
            .formatted(bind),
        "tls");
    violations.throwIfAny();
  }

  /// Returns the nodes that create the cluster, according to the configuration of `node`.
  public Roster founders(String node) {
    Map<String, InetSocketAddress> all = new TreeMap<>();
    members.forEach(member -> all.put(member.name(), member.at().unresolved()));
    if (discovery != null) {
      discovery.founders(node).forEach(founder -> all.put(founder, address(founder)));
    }
    return Roster.ofFounders(all);
  }

  /// Returns the address at which the other nodes reach a configured node.
  public InetSocketAddress address(String node) {
    if (discovery != null) {
      return ClusterSettings.addressBelow(discovery.dns().unresolved(), node);
    }
    return members.stream()
        .filter(member -> member.name().equals(node))
        .findFirst()
        .orElseThrow()
        .at()
        .unresolved();
  }
}
