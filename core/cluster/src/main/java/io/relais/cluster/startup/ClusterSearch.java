package io.relais.cluster.startup;

import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.membership.RecoveryAdvice;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Presence.Standing;
import io.relais.cluster.peer.Roster;
import io.relais.storage.ClusterFormats;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the cluster of a node that has none yet, or decides that this node creates the cluster.
///
/// A cluster is created only if all configured nodes respond, have the same member list, and know
/// of no existing cluster. DNS discovery can find an existing cluster, but never decides which node
/// creates one. So nodes that get different DNS responses cannot create two clusters. A former
/// member never creates a cluster, because its configuration may list only some of the members.
///
/// Owner: the thread that starts the node.
public final class ClusterSearch {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);
  private static final int DISCOVERED_MAX = 32;

  private final ClusterSettings settings;
  private final PeerView peers;
  private final RandomGenerator random;
  private volatile String waitsFor = "Looking for the other nodes";

  public ClusterSearch(ClusterSettings settings, PeerView peers, RandomGenerator random) {
    this.random = random;
    this.settings = settings;
    this.peers = peers;
  }

  /// Returns a log message that says what the search is waiting for. May be called from any thread.
  public String waitsFor() {
    return waitsFor;
  }

  /// @param hasData whether this node has the data of a single node
  /// @param former this node's membership in its former cluster, or null if there is none
  /// @return the new membership, or null if the caller must retry later
  public @Nullable Membership find(boolean hasData, @Nullable Membership former)
      throws IOException {
    Map<String, Presence> others = new TreeMap<>(peers.presentNow());
    Set<String> silent = new TreeSet<>(settings.configured().names());
    discover(others, silent);
    if (former != null) {
      queryUnlisted(former.roster(), others);
    }
    if (others.values().stream().noneMatch(other -> other.standing() == Standing.MEMBER)) {
      List.copyOf(others.values()).stream()
          .filter(other -> !other.cluster().isEmpty())
          .forEach(repairing -> queryUnlisted(repairing.roster(), others));
    }
    silent.remove(settings.node());
    silent.removeAll(others.keySet());
    if (hasData) {
      requireEmpty(others.values());
    }
    Presence member =
        others.values().stream()
            .filter(other -> other.standing() == Standing.MEMBER)
            .max(
                Comparator.comparing((Presence other) -> former != null && former.includes(other))
                    .thenComparingLong(other -> other.roster().version()))
            .orElse(null);
    if (member == null && former != null) {
      var nothing = new RecoveryAdvice.Copy(settings.node(), false, -1);
      waitsFor =
          "This node is waiting to copy the data of its cluster. %s. To create an empty cluster instead, move the data directories of all nodes away"
              .formatted(new RecoveryAdvice(former, nothing, others.values()).text());
    } else if (member == null) {
      requireSameSettings(others.values());
      if (silent.isEmpty() && creates(others.values(), hasData)) {
        var first = new Roster(0, ClusterFormats.OWN.newest(), settings.configured().seats());
        return new Membership(
            Phase.CREATING,
            new UUID(random.nextLong(), random.nextLong()),
            settings.node(),
            first,
            settings.logType());
      }
      waitsFor =
          silent.isEmpty()
              ? "All nodes are running. Waiting for %s to create the cluster. If this takes long, its log says why"
                  .formatted(creator(others.values()))
              : "A new cluster starts when all nodes are running. Waiting for " + silent;
    } else if (member.roster().has(settings.node())) {
      var found =
          new Membership(
              Phase.JOINING,
              UUID.fromString(member.cluster()),
              settings.node(),
              member.roster(),
              member.logType());
      found.check(settings);
      return found;
    } else {
      waitsFor =
          "This node is not a member of the cluster yet. Add it with `relais ctl cluster add %s %s`"
              .formatted(settings.node(), Roster.written(settings.address()));
    }
    return null;
  }

  /// Queries the members that the configuration omits or lists at a different address, and adds
  /// them to `others`.
  private void queryUnlisted(Roster roster, Map<String, Presence> others) {
    Map<String, InetSocketAddress> unqueried = roster.addresses();
    unqueried.remove(settings.node());
    unqueried.keySet().removeAll(others.keySet());
    unqueried.entrySet().removeAll(settings.configured().addresses().entrySet());
    unqueried.forEach(
        (name, address) -> {
          try {
            Presence other = peers.presenceAt(address);
            if (other.node().equals(name)) {
              others.put(name, other);
            }
          } catch (IOException e) {
            LOG.debug("{} is not responding: {}", name, e.toString());
          }
        });
  }

  /// Checks for nodes that are configured but missing from this node's stored member list, and
  /// fails if they belong to another cluster. In that case, this node was probably started with the
  /// wrong data directory.
  public void requireNoOtherCluster(Membership membership) throws IOException {
    Map<String, InetSocketAddress> unknown = new TreeMap<>(settings.configured().addresses());
    unknown.keySet().removeAll(membership.roster().names());
    for (InetSocketAddress address : unknown.values()) {
      Presence other;
      try {
        other = peers.presenceAt(address);
      } catch (IOException e) {
        LOG.debug("{} is not responding: {}", address, e.toString());
        continue;
      }
      if (other.standing() == Standing.MEMBER
          && !other.cluster().equals(membership.cluster().toString())) {
        throw new IOException(
            "The data directory %s belongs to a different cluster than node '%s'. To join that node's cluster, move the data directory away. Otherwise, delete that node from cluster.members"
                .formatted(settings.data().toAbsolutePath().normalize(), other.node()));
      }
    }
  }

  /// Queries all addresses of the DNS name, and adds each node to `others` or to `silent`.
  private void discover(Map<String, Presence> others, Set<String> silent) {
    InetSocketAddress name = settings.discovery();
    if (name == null) {
      return;
    }
    InetAddress[] all;
    try {
      all = InetAddress.getAllByName(name.getHostString());
    } catch (UnknownHostException unused) {
      silent.add("the DNS name " + name.getHostString());
      return;
    }
    for (InetAddress address : Arrays.copyOf(all, Math.min(all.length, DISCOVERED_MAX))) {
      String host = address.getHostAddress();
      try {
        Presence other = peers.presenceAt(InetSocketAddress.createUnresolved(host, name.getPort()));
        if (!other.node().equals(settings.node())) {
          others.put(other.node(), other);
        }
      } catch (IOException e) {
        LOG.debug("{} is not responding: {}", host, e.toString());
        silent.add(host);
      }
    }
  }

  private void requireEmpty(Collection<Presence> others) throws IOException {
    for (Presence other : others) {
      if (other.standing() != Standing.EMPTY) {
        throw new IOException(
            "The data directory %s contains the data of a single node, but the node '%s' %s. Only one node can bring data into a new cluster. Move the data directory of one of them away"
                .formatted(
                    settings.data().toAbsolutePath().normalize(),
                    other.node(),
                    other.standing() == Standing.ALONE
                        ? "has such data, too"
                        : "already belongs to a cluster"));
      }
    }
  }

  private void requireSameSettings(Collection<Presence> others) throws IOException {
    for (Presence other : others) {
      if (!other.logType().equals(settings.logType())) {
        throw new IOException(
            "To create a cluster, cluster.log must be the same on all nodes. This node has %s, but '%s' has %s"
                .formatted(
                    ClusterSettings.settingFor(settings.logType()),
                    other.node(),
                    ClusterSettings.settingFor(other.logType())));
      }
      if (other.cluster().isEmpty() && !other.roster().equals(settings.configured())) {
        throw new IOException(
            "To create a cluster, %s must be the same on all nodes. On this node the members are %s, on '%s' they are %s"
                .formatted(
                    settings.discovery() == null ? "cluster.members" : "cluster.discovery",
                    settings.configured(),
                    other.node(),
                    other.roster()));
      }
    }
  }

  private String creator(Collection<Presence> others) {
    return others.stream()
        .filter(other -> other.standing() == Standing.ALONE)
        .map(Presence::node)
        .findFirst()
        .orElse(Collections.min(settings.configured().names()));
  }

  /// Whether this node creates the cluster. The node that has data creates it. If no node has data,
  /// the node whose name sorts first creates it, unless another node reports that it is being
  /// repaired, which proves that a cluster already exists.
  private boolean creates(Collection<Presence> others, boolean hasData) {
    Roster founders = settings.configured();
    return others.stream()
            .allMatch(
                other -> other.standing() == Standing.EMPTY && other.roster().equals(founders))
        && (hasData
            ? founders.has(settings.node())
            : Collections.min(founders.names()).equals(settings.node())
                && others.stream().noneMatch(other -> other.health().isDamaged()));
  }
}
