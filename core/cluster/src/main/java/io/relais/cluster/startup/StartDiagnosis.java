package io.relais.cluster.startup;

import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.membership.NodeRemovedException;
import io.relais.cluster.membership.RecoveryAdvice;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Presence.Standing;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Explains what a starting node is waiting for, and recognizes a start that can never succeed.
///
/// Owner: one thread at a time.
public final class StartDiagnosis {
  private static final Logger LOG = LoggerFactory.getLogger(StartDiagnosis.class);
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
  private static final Duration FIRST_LOG_DELAY = Duration.ofSeconds(3);

  /// The time that the other nodes are given to start. Until it has passed, this node does not
  /// suggest `relais cluster recover` just because they do not respond.
  private static final Duration OTHERS_START_WITHIN = Duration.ofSeconds(20);

  /// A snapshot of what the starting node knows.
  ///
  /// @param membership the node's membership, or null if it has not found a cluster yet
  /// @param search why the node has not found a cluster
  /// @param log a message about anything else that the node waits for, such as an external log, or
  ///   null
  /// @param hasLeader whether the cluster has a leader
  /// @param others the nodes that respond
  /// @param incompatible the members with an incompatible version, each with an error message
  /// @param members the number of members
  /// @param needsCopy whether the node still has damaged data, and is waiting to replace it
  /// @param data the condition of this node's data
  public record Situation(
      @Nullable Membership membership,
      String search,
      @Nullable String log,
      boolean hasLeader,
      Map<String, Presence> others,
      Map<String, String> incompatible,
      int members,
      boolean needsCopy,
      RecoveryAdvice.Copy data) {}

  private final ClusterSettings settings;
  private final Interval logs;
  private final Clock clock;
  private final long startNanos;

  public StartDiagnosis(ClusterSettings settings, Clock clock) {
    this.settings = settings;
    this.clock = clock;
    this.startNanos = clock.nanos();
    this.logs = new Interval(clock, LOG_INTERVAL);
    logs.endAfter(FIRST_LOG_DELAY);
  }

  /// Checks whether the start can still succeed, and logs the situation periodically.
  ///
  /// @return the reason why the start must be aborted, or null
  public @Nullable IOException examine(Situation situation) {
    if (2 * situation.incompatible.size() > situation.members) {
      return new IOException(situation.incompatible.values().iterator().next());
    }
    Membership membership = situation.membership;
    IOException refusal = membership == null ? null : refusal(membership, situation);
    if (refusal == null && logs.tryStart()) {
      log(situation);
    }
    return refusal;
  }

  /// Returns the reason why the start must be aborted, or null. Finding nodes that belong to a
  /// different cluster is a reason only if that cluster has a majority of its members. Otherwise, a
  /// single node with the wrong data, or a node that was recovered by mistake, could stop all the
  /// others.
  private @Nullable IOException refusal(Membership membership, Situation situation) {
    Map<String, Presence> others = situation.others;
    if (membership.phase() == Phase.REMOVED) {
      return new NodeRemovedException(settings.data());
    }
    if (situation.needsCopy && membership.isReplacedBy(others.values())) {
      return null; // not an error: Startup gives up the damaged data and joins the new cluster
    }
    for (Map.Entry<String, Presence> other : others.entrySet()) {
      Presence presence = other.getValue();
      boolean isOtherCluster =
          presence.hasLeader() && !presence.cluster().equals(membership.cluster().toString());
      if (membership.phase() == Phase.JOINING
          && (isOtherCluster || presence.standing() == Standing.ALONE)) {
        return new StartAgainException(
            "The node '"
                + other.getKey()
                + "' is creating a new cluster, which this node will join");
      }
      long seen =
          others.values().stream()
              .filter(node -> node.cluster().equals(presence.cluster()))
              .count();
      if (isOtherCluster && (presence.isServing() || 2 * seen > presence.roster().names().size())) {
        return new IOException(otherCluster(other.getKey()));
      }
    }
    return null;
  }

  private String otherCluster(String node) {
    return "The data directory %s belongs to a different cluster than node '%s', which can happen after running `relais cluster recover` on one of them. `relais store check` shows what each contains. Stop the nodes whose data you do not want, move their data directories away, and start them again"
        .formatted(data(), node);
  }

  private void log(Situation situation) {
    if (!situation.hasLeader && !situation.incompatible.isEmpty()) {
      LOG.warn(
          "These nodes count as not running, because their version is incompatible: {}",
          situation.incompatible.keySet());
    }
    if (situation.log != null) {
      LOG.warn(situation.log);
      return;
    }
    Membership membership = situation.membership;
    if (membership == null) {
      LOG.info(situation.search);
      return;
    }
    Set<String> silent = new TreeSet<>(membership.roster().names());
    silent.remove(settings.node());
    silent.removeAll(situation.others.keySet());
    for (Presence other : situation.others.values()) {
      if (other.standing() == Standing.MEMBER
          && !other.cluster().equals(membership.cluster().toString())) {
        LOG.warn(otherCluster(other.node()));
        return;
      }
    }
    if (situation.hasLeader && !situation.needsCopy) {
      LOG.info(
          switch (membership.phase()) {
            case CREATING -> "Waiting for the other nodes to join";
            case MEMBER -> "Catching up with the other nodes";
            case JOINING, COPYING, DIFFERING, CLONE, REMOVED -> "Copying the cluster's data";
          });
      return;
    }
    List<String> empty = Presence.empty(situation.others.values());
    situation.others.forEach(
        (name, presence) -> {
          if (!presence.hasSameTime()) {
            LOG.warn(
                "The clock of '{}' is {} s {} the clock of this node. A majority of the nodes must"
                    + " have the same time",
                name,
                Math.abs(presence.clockAheadMillis()) / 1_000,
                presence.clockAheadMillis() > 0 ? "ahead of" : "behind");
          }
        });
    if (settings.log() != null && !situation.needsCopy) {
      LOG.info("Reading the cluster's log from {}", settings.log());
      return;
    }
    if (situation.needsCopy) {
      LOG.warn(
          "The repair of this node needs a majority of other nodes{}",
          silent.isEmpty() ? "" : ". Not running: " + silent);
    } else if (silent.isEmpty() && empty.isEmpty()) {
      LOG.info("Waiting to hear from a leader");
    } else if (silent.isEmpty()) {
      LOG.info("The nodes join the cluster one by one. Waiting for {}", empty);
    } else {
      LOG.warn("Waiting for a majority of the nodes. Not running: {}", silent);
    }
    var advice = new RecoveryAdvice(membership, situation.data, situation.others.values());
    if (advice.isNeeded()
        && (advice.hasLostData() || clock.nanos() - startNanos > OTHERS_START_WITHIN.toNanos())
        && membership.phase() != Phase.CREATING
        && situation.others.values().stream().noneMatch(Presence::isHealthy)) {
      LOG.atLevel(silent.isEmpty() ? Level.ERROR : Level.WARN).log(advice.text());
    }
  }

  private Path data() {
    return settings.data().toAbsolutePath().normalize();
  }
}
