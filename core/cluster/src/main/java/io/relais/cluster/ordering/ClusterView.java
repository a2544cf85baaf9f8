package io.relais.cluster.ordering;

import io.relais.cluster.log.ReplicatedLog;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state of the cluster, as one node sees it.
///
/// @param leader the node that puts commands in order, or null if no majority has agreed on a
///   leader. Nothing is acknowledged until there is a leader
/// @param members the nodes of which a majority must have each log entry
/// @param silent the members that have not responded to the leader for several seconds. Only the
///   leader has this information
/// @param addresses the addresses at which the nodes reach each other, as `HOST:PORT`
/// @param committed the index of the last entry that a majority has, as far as this node knows
/// @param applied the index of the last entry that this node has applied
/// @param external the state of the external log, or null if the nodes keep the log themselves
/// @param slow the nodes that are so far behind that publishers wait for them
/// @param differing the nodes whose data has differed from this node's data within the last hour
/// @param obstacle a description of what this node cannot reach, or null if it knows nothing more
///   specific than whether there is a leader
/// @param isBehind whether this node applies the log so late that its clients would have to wait
/// @param diskWait how long the log has recently had to wait for this node's disk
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

  public boolean hasQuorum() {
    return leader != null;
  }

  /// Whether `node` is the leader, or the first running node of `configuring` while the leader is
  /// not among them.
  public boolean isInCharge(String node, Set<String> configuring, Predicate<String> isUp) {
    if (leader == null || configuring.contains(leader)) {
      return node.equals(leader);
    }
    return configuring.stream().filter(isUp).noneMatch(other -> other.compareTo(node) < 0);
  }

  /// Whether this node is unable to append its commands to the cluster's replicated log.
  public boolean isCutOff() {
    return leader == null || obstacle != null;
  }

  /// For a node where [#isCutOff] is true, describes what the node cannot reach, and what an
  /// operator can do about it.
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
