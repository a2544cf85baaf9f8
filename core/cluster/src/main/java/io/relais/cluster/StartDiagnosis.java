package io.relais.cluster;

import io.relais.cluster.Membership.Phase;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Presence.Standing;
import io.relais.cluster.peer.Roster;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Explains what a starting node is waiting for, and recognizes a start that can never succeed.
///
/// Owner: one thread at a time.
final class StartDiagnosis {
  private static final Logger LOG = LoggerFactory.getLogger(StartDiagnosis.class);
  private static final Duration LOGS_EACH = Duration.ofSeconds(10);
  private static final Duration LOGS_FIRST = Duration.ofSeconds(3);

  static final String ONLY_COPY =
      "Most nodes have lost their data, so this node may have the only copy. If their disks do not come back, stop it, run `relais cluster recover` with its data directory, and start it again";

  /// The cluster that this node was about to join has been replaced. It must search again.
  static final class NewCluster extends IOException {
    private static final long serialVersionUID = 1;

    NewCluster(String founder) {
      super("The node '" + founder + "' is creating a new cluster, which this node will join");
    }
  }

  /// What is known at a moment.
  ///
  /// @param own null: the node has not found a cluster yet
  /// @param search why it has not found one
  /// @param log what else it waits for, like an external log, or null
  /// @param hasLeader whether the cluster has a leader
  /// @param others the nodes that answer
  /// @param incompatible the members whose version does not fit, each with a message
  /// @param members the number of members
  record Situation(
      @Nullable Membership own,
      String search,
      @Nullable String log,
      boolean hasLeader,
      Map<String, Presence> others,
      Map<String, String> incompatible,
      int members) {}

  private final ClusterSettings settings;
  private final Interval logs;

  StartDiagnosis(ClusterSettings settings, Clock clock) {
    this.settings = settings;
    this.logs = new Interval(clock, LOGS_EACH);
    logs.endAfter(LOGS_FIRST);
  }

  /// Logs the situation from time to time.
  ///
  /// @return why the start must end, or null
  @Nullable IOException examine(Situation situation) {
    if (2 * situation.incompatible.size() > situation.members) {
      return new IOException(situation.incompatible.values().iterator().next());
    }
    Membership own = situation.own;
    IOException refusal = own == null ? null : refusal(own, situation.others);
    if (refusal == null && logs.tryStart()) {
      log(situation);
    }
    return refusal;
  }

  /// Only a cluster that has a majority counts: otherwise a single wrong node, or one that was
  /// recovered by mistake, could stop all the others.
  private @Nullable IOException refusal(Membership own, Map<String, Presence> others) {
    if (own.phase() == Phase.REMOVED) {
      return new NodeRemoved(settings.data());
    }
    for (Map.Entry<String, Presence> other : others.entrySet()) {
      Presence presence = other.getValue();
      boolean isOtherCluster =
          presence.hasLeader() && !presence.cluster().equals(own.cluster().toString());
      if (own.phase() == Phase.JOINING
          && (isOtherCluster || presence.standing() == Standing.ALONE)) {
        return new NewCluster(other.getKey());
      }
      long seen =
          others.values().stream().filter(one -> one.cluster().equals(presence.cluster())).count();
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
    Membership own = situation.own;
    if (own == null) {
      LOG.info(situation.search);
      return;
    }
    Set<String> silent = new TreeSet<>(own.roster().names());
    silent.remove(settings.node());
    silent.removeAll(situation.others.keySet());
    for (Presence other : situation.others.values()) {
      if (other.standing() == Standing.MEMBER
          && !other.cluster().equals(own.cluster().toString())) {
        LOG.warn(otherCluster(other.node()));
        return;
      }
    }
    if (situation.hasLeader) {
      LOG.info(
          own.phase() == Phase.CREATING
              ? "Waiting for the other nodes to join"
              : "Copying the cluster's data");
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
    if (settings.log() != null) {
      LOG.info("Reading the cluster's log from {}", settings.log());
      return;
    }
    if (silent.isEmpty() && empty.isEmpty()) {
      LOG.info("Waiting to hear from a leader");
    } else if (silent.isEmpty()) {
      LOG.info("The nodes join the cluster one by one. Waiting for {}", empty);
    } else {
      LOG.warn("Waiting for a majority of the nodes. Not running: {}", silent);
    }
    if (own.phase() == Phase.MEMBER && own.roster().isLostWith(empty)) {
      LOG.error("{}: {}", data(), ONLY_COPY);
    } else if (own.phase() == Phase.JOINING) {
      pointToSurvivors(own.roster(), situation.others.values());
    }
  }

  private void pointToSurvivors(Roster roster, Collection<Presence> others) {
    List<String> empty = new ArrayList<>(Presence.empty(others));
    empty.add(settings.node());
    List<String> survivors =
        others.stream()
            .filter(one -> one.applied() > 0 && !one.hasLeader())
            .map(Presence::node)
            .sorted()
            .toList();
    if (!survivors.isEmpty() && roster.isLostWith(empty)) {
      LOG.error(
          "Most nodes have lost their data, and so has this one. If their disks do not come back, run `relais cluster recover` on one of {}",
          survivors);
    }
  }

  private Path data() {
    return settings.data().toAbsolutePath().normalize();
  }
}
