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

/// Answers questions about majorities, from what the nodes say about themselves.
///
/// @param nodes the nodes of this cluster that answer, which may include this one
public record Majority(Roster roster, List<Presence> nodes) {
  /// This node, and the others that belong to its cluster.
  public static Majority of(Presence self, Collection<Presence> others) {
    return new Majority(
        self.roster(),
        Stream.concat(Stream.of(self), others.stream())
            .filter(node -> node.cluster().equals(self.cluster()))
            .toList());
  }

  /// The members that have a vote in a log. An external log needs no votes.
  public static Set<String> voters(ReplicatedLog log) {
    return log.external() == null ? log.status().voters() : Set.of();
  }

  private Stream<Presence> votersExcept(String member) {
    return nodes.stream().filter(node -> roster.votes(node.node()) && !node.node().equals(member));
  }

  /// Whether a member with a full disk can step aside: the other voters with room are a majority.
  ///
  /// @param voters the members that have a vote in the log now
  public boolean hasRoomWithout(String member, Set<String> voters) {
    long withRoom =
        votersExcept(member)
            .filter(node -> voters.contains(node.node()) && node.isHealthy() && !node.isDiskFull())
            .count();
    return 2 * withRoom > roster.voters().size()
        && nodes.stream().allMatch(node -> node.health().isKnown());
  }

  /// Whether a member with damaged data can give up its vote: the other voters continue without it,
  /// and one of them has good data. Several damaged members leave in the order of their names, but
  /// a member that takes no part in the log leaves first.
  ///
  /// @param voters the members that have a vote in the log now
  public boolean canRepair(String member, Set<String> voters) {
    if (votersExcept(member).noneMatch(Presence::isHealthy)) {
      return false;
    }
    long staying =
        votersExcept(member)
            .filter(node -> voters.contains(node.node()))
            .filter(node -> node.isHealthy() || leavesAfter(node, member))
            .count();
    // Half of the roster is enough, so that one of two nodes can be repaired.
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

  /// The voters that have applied another log than this node, if they are a majority.
  public List<String> contradicting(Presence self) {
    List<String> names =
        votersExcept(self.node())
            .filter(node -> node.health().contradicts(self.health()))
            .map(Presence::node)
            .sorted()
            .toList();
    return 2 * names.size() > roster.voters().size() ? names : List.of();
  }

  /// The last entry that the leader or a majority of the voters has applied. Any other node may
  /// have been restored from a snapshot with entries that the cluster does not have.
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
