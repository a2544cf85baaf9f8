package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The cluster, as one node sees it.
///
/// @param leader the node that puts commands in order. Null: a majority has not agreed on one, and
///   until it does, nothing is acknowledged
/// @param members a majority of them must have each entry of the log
/// @param silent members that have not answered the leader for some seconds. Other nodes do not
///   know them
/// @param addresses where the nodes reach each other, as `HOST:PORT`
/// @param committed the index of the last entry that a majority has, as far as this node knows
/// @param applied the index of the last entry that this node has applied
/// @param external null: the nodes keep the log themselves
/// @param slow the nodes that are so far behind that publishers wait for them
/// @param differing the nodes whose data has differed from that of this one in the last hour
/// @param obstacle what this node cannot reach, if it knows more than that no node leads
/// @param isBehind whether this node applies the log so late that its clients would have to wait
/// @param diskWait how long the log has lately waited for the disk of this node
public record ClusterView(
    @Nullable String leader,
    Set<String> members,
    Set<String> silent,
    Map<String, String> addresses,
    long committed,
    long applied,
    ReplicatedLog.@Nullable External external,
    Set<String> slow,
    Set<String> differing,
    @Nullable String obstacle,
    boolean isBehind,
    Duration diskWait) {

  /// As in release ee8dce79.
  public ClusterView(
      @Nullable String leader,
      Set<String> members,
      Set<String> silent,
      Map<String, String> addresses,
      long committed,
      long applied,
      ReplicatedLog.@Nullable External external,
      Set<String> slow,
      Set<String> differing) {
    this(
        leader,
        members,
        silent,
        addresses,
        committed,
        applied,
        external,
        slow,
        differing,
        null,
        false,
        Duration.ZERO);
  }

  public boolean hasQuorum() {
    return leader != null;
  }

  /// Whether the commands of this node do not get into the log.
  public boolean isCutOff() {
    return leader == null || obstacle != null;
  }

  /// What a node that [#isCutOff] cannot reach, and what an operator can do about it.
  public String missing() {
    if (obstacle != null) {
      return obstacle;
    }
    if (external == null) {
      return "a majority of %s; start the nodes that are down, or repair the network between them"
          .formatted(String.join(", ", new TreeSet<>(members)));
    }
    return "the cluster's log: "
        + Objects.requireNonNullElse(external.problem(), external.address() + " is not responding");
  }
}
