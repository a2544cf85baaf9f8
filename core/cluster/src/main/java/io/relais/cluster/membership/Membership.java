package io.relais.cluster.membership;

import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Presence.Standing;
import io.relais.cluster.peer.Roster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The membership of a node in its cluster, as the node has stored it. See `MembershipFiles`.
///
/// @param cluster a random ID that is chosen when the cluster is created. Nodes with different
///   cluster IDs do not accept each other's entries
/// @param node the name of the node that this data belongs to
/// @param roster the newest member list that the node knows
/// @param logType the type of log that the cluster was created with, which never changes
public record Membership(Phase phase, UUID cluster, String node, Roster roster, String logType) {
  private static final String FORMAT = "relais cluster 2";

  /// The stage of the node's membership.
  public enum Phase {
    /// The node is creating the cluster. The other nodes have no data yet.
    CREATING,
    /// The node has no log. If it has lost its data, the other nodes may still count it as a voter.
    JOINING,
    /// The node is copying the log. It can become a voter at any moment, so it keeps the data that
    /// it has copied.
    COPYING,
    /// The node has all data, and votes.
    MEMBER,
    /// The node's data is damaged, or differs from the majority's data. The node votes without
    /// applying entries until the leader has revoked its vote.
    DIFFERING,
    /// The node was started on a copy of another member's data directory while that member was
    /// running. The node must never join.
    CLONE,
    /// The node was removed from the cluster. Its data must not be used again.
    REMOVED
  }

  public Membership in(Phase next) {
    return new Membership(next, cluster, node, roster, logType);
  }

  public Membership with(Roster newer) {
    Roster.Seat before = roster.seats().get(node);
    Roster.Seat after = newer.seats().get(node);
    boolean stays = before != null && after != null && before.since() == after.since();
    return new Membership(stays ? phase : Phase.REMOVED, cluster, node, newer, logType);
  }

  /// Whether a node belongs to the same cluster.
  public boolean includes(Presence other) {
    return other.cluster().equals(cluster.toString());
  }

  public static String cloneAdvice(Path data) {
    return "The data directory %s is a copy: another process was already running as this member, so this node cannot join the cluster. To add a node, give it an empty data directory and another node.id. To move the member here, stop the other process, and replace this directory with the data directory of that process. To use the copy on its own, run `relais cluster recover` with a configuration that has no cluster"
        .formatted(data.toAbsolutePath().normalize());
  }

  /// Whether an operator has replaced this cluster through a recovery or a restore from a backup.
  /// In that case, the data of a node that is waiting for a repair is useless.
  public boolean isReplacedBy(Collection<Presence> others) {
    // A node that was restored from a backup creates its new cluster only when all nodes respond.
    // So the old cluster counts as replaced only if all nodes respond.
    boolean doAllRespond = others.size() == roster.names().size() - 1;
    return others.stream()
            .noneMatch(other -> includes(other) && other.standing() == Standing.MEMBER)
        && others.stream()
            .filter(other -> !includes(other) && other.roster().has(node))
            .anyMatch(
                other -> other.hasLeader() || doAllRespond && other.standing() == Standing.ALONE);
  }

  /// @return the membership, or null if the string was not produced by [#encode]
  public static @Nullable Membership decode(String text) {
    List<String> lines = text.lines().toList();
    if (lines.size() < 6 || !lines.getFirst().matches(FORMAT + "( \\w+)?")) {
      return null;
    }
    String logType = lines.getFirst().substring(FORMAT.length()).strip();
    try {
      return new Membership(
          Phase.valueOf(lines.get(1)),
          UUID.fromString(lines.get(2)),
          lines.get(3),
          Roster.decode(String.join("\n", lines.subList(4, lines.size()))),
          logType.isEmpty() ? Presence.OWN_LOG : logType);
    } catch (IllegalArgumentException corrupt) {
      return null;
    }
  }

  public String encode() {
    String first = logType.equals(Presence.OWN_LOG) ? FORMAT : FORMAT + " " + logType;
    return String.join("\n", first, phase.name(), cluster.toString(), node, roster.encode(), "");
  }

  /// Whether another node may have a copy of the data. False while this node creates the cluster,
  /// because the other nodes have yet to copy the data from this node.
  public boolean hasOtherCopies() {
    return phase != Phase.CREATING && roster.names().size() > 1;
  }

  /// Checks the configuration against this membership.
  ///
  /// @throws IOException if the data belongs to another node, or if this node was removed, is
  ///   configured with a different type of log, or has a new address and no data
  public void check(ClusterSettings settings) throws IOException {
    Path data = settings.data();
    String nodeNow = settings.node();
    if (!node.equals(nodeNow)) {
      throw new IOException(
          "The data directory %s belongs to the node '%s', but this node is '%s' (node.id). Give each node its own data directory"
              .formatted(data.toAbsolutePath().normalize(), node, nodeNow));
    }
    Roster.Seat seat = roster.seats().get(node);
    if (seat == null || phase == Phase.REMOVED) {
      throw new NodeRemovedException(data);
    }
    if (phase == Phase.CLONE) {
      throw new IOException(cloneAdvice(data));
    }
    if (!logType.equals(settings.logType())) {
      throw new IOException(
          "The cluster was created with %s, but this node has %s. Configure this node to match the cluster. To move a cluster to another log, see docs/external-log.md"
              .formatted(
                  ClusterSettings.settingFor(logType),
                  ClusterSettings.settingFor(settings.logType())));
    }
    // Refuse a node that has no data and a new address, because it may be a second machine with the
    // same name. Its joining would revoke the real member's vote.
    if (phase == Phase.JOINING && !seat.isAt(settings.address())) {
      throw new IOException(
          "The configuration has %s=%s, but the cluster knows this node at %s. Restore the previous address. To move a node without its data, remove it from the cluster and add it again"
              .formatted(node, Roster.written(settings.address()), Roster.written(seat.address())));
    }
  }
}
