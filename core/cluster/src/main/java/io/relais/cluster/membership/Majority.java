package io.relais.cluster.membership;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evaluates majorities, based on the status that each node reports about itself.
///
/// @param nodes the reachable nodes of this cluster, which may include this node
public record Majority(Roster roster, List<Presence> nodes) {
  /// Creates an instance from this node and the other nodes that belong to its cluster.
  public static Majority of(Presence self, Collection<Presence> others) {
    return new Majority(
        self.roster(),
        Stream.concat(Stream.of(self), others.stream())
            .filter(node -> node.cluster().equals(self.cluster()))
            .toList());
  }

  /// Returns the nodes that are Raft voters. If an external server stores the log, there are none.
  public static Set<String> voters(ReplicatedLog log) {
    return log.external() == null ? log.status().voters() : Set.of();
  }

  private Stream<Presence> votersExcept(String member) {
    return nodes.stream().filter(node -> roster.votes(node.node()) && !node.node().equals(member));
  }

  /// Whether a node with a full disk can pause log replication and voting, which requires that the
  /// other voters with free space form a majority.
  ///
  /// @param voters the nodes that are currently Raft voters
  public boolean hasRoomWithout(String member, Set<String> voters) {
    long withRoom =
        votersExcept(member)
            .filter(node -> voters.contains(node.node()) && node.isHealthy() && !node.isDiskFull())
            .count();
    return 2 * withRoom > roster.voters().size();
  }

  /// Whether a node with damaged data can give up its vote, so that it can be repaired. This
  /// requires that the other voters can continue without it, and that one of them has intact data.
  /// If several nodes are damaged, they give up their votes in the order of their names, but a node
  /// that currently follows no leader goes first.
  ///
  /// @param voters the nodes that are currently Raft voters
  public boolean canRepair(String member, Set<String> voters) {
    if (votersExcept(member).noneMatch(Presence::isHealthy)) {
      return false;
    }
    long staying =
        votersExcept(member)
            .filter(node -> voters.contains(node.node()))
            .filter(node -> node.isHealthy() || leavesAfter(node, member))
            .count();
    // The remaining voters need to be only half of all voting members, not a majority. Otherwise, a
    // node of a two-node cluster could never be repaired.
    return !voters.contains(member)
        || 2 * staying > voters.size() - 1 && 2 * staying >= roster.voters().size();
  }

  private boolean leavesAfter(Presence node, String member) {
    boolean isMemberOutsideLog =
        nodes.stream().anyMatch(other -> other.node().equals(member) && !other.hasLeader());
    return node.health().isDamaged()
        && node.hasLeader()
        && !node.health().hasSteppedAside()
        && (isMemberOutsideLog || node.node().compareTo(member) > 0);
  }

  /// Returns the voters that have applied a different log than this node, or an empty list if they
  /// are not a majority.
  public List<String> contradicting(Presence self) {
    List<String> names =
        votersExcept(self.node())
            .filter(node -> node.health().contradicts(self.health()))
            .map(Presence::node)
            .sorted()
            .toList();
    return 2 * names.size() > roster.voters().size() ? names : List.of();
  }

  /// Returns the index of the last entry that the leader or a majority of the voters has applied. A
  /// higher index from any other single node is ignored, because that node may have been restored
  /// from a snapshot with entries that the cluster does not have.
  public static long newestApplied(
      Map<String, Presence> others, Set<String> voters, @Nullable String leader) {
    long ofMajority =
        others.values().stream()
            .filter(other -> voters.contains(other.node()))
            .map(Presence::applied)
            .sorted(Comparator.reverseOrder())
            .skip(voters.size() / 2)
            .findFirst()
            .orElse(Presence.UNKNOWN);
    Presence leading = leader == null ? null : others.get(leader);
    return leading == null ? ofMajority : Math.max(ofMajority, leading.applied());
  }
}
