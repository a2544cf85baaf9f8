package io.relais.features.alarms;

import io.relais.cluster.ClusterView;
import io.relais.node.feature.AlarmKind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the cluster every second, and reports to [Alarms].
///
/// Owner: the thread `relais-alarms`.
final class ClusterWatch {
  private static final int QUIET_SECONDS = 3;
  private static final int LOSS_SECONDS = 3_600; // a loss does not heal, but the alarm must end

  private final Alarms alarms;
  private long seconds;
  private long unappliedSeconds;

  ClusterWatch(Alarms alarms) {
    this.alarms = alarms;
  }

  /// Only the leader knows which nodes are gone.
  void checkNodes(ClusterView cluster, boolean isUpgradePending) {
    seconds++;
    alarms.keepOnly(NodeAlarm.NODE_GONE.kind, List.copyOf(cluster.silent()));
    for (String silent : cluster.silent()) {
      alarms.see(
          NodeAlarm.NODE_GONE.kind, silent, "%s does not answer the other nodes".formatted(silent));
    }
    nodes(
        NodeAlarm.NODE_SLOW.kind,
        cluster,
        cluster.slow(),
        "%s is far behind, so publishers are slowed down; check its CPU, disk and network");
    nodes(
        NodeAlarm.REPLICA_DIFFERS.kind,
        cluster,
        cluster.differing(),
        "the data of %s has differed from that of this node; if a majority agrees, the other node stops, and copies their data at its next start");

    alarms.see(
        NodeAlarm.UPGRADE_PENDING.kind,
        null,
        isUpgradePending,
        !isUpgradePending,
        0,
        1,
        () ->
            "all nodes run the new version; when you no longer need the way back, run `relais ctl cluster finalize` to switch on its new features");

    boolean isCutOff = cluster.isCutOff();
    alarms.see(
        NodeAlarm.NO_QUORUM.kind,
        null,
        isCutOff,
        !isCutOff,
        0,
        1,
        () ->
            "this node refuses new clients and changes, and acknowledges nothing that must be stored, because it cannot reach "
                + cluster.missing());
    String loss = cluster.external() == null ? null : cluster.external().loss();
    alarms.see(NodeAlarm.LOG_LOST.kind, null, seconds < LOSS_SECONDS ? loss : null);
  }

  /// @param unfit why this node cannot apply what the API has set; null: it can
  /// @param unapplied its limits that do not hold in the cluster; null: none
  void checkConfiguration(@Nullable String unfit, @Nullable String unapplied) {
    alarms.see(
        NodeAlarm.CONFIGURATION_DIFFERS.kind,
        null,
        unfit != null,
        unfit == null,
        0,
        1,
        () ->
            "what the API has set for all nodes does not fit the configuration of this one: "
                + unfit);
    // A change takes a moment to reach all nodes, which is no reason for an alarm.

    unappliedSeconds = unapplied == null ? 0 : unappliedSeconds + 1;
    alarms.see(
        NodeAlarm.CONFIGURATION_DIFFERS.kind,
        "limits",
        unappliedSeconds > QUIET_SECONDS,
        unapplied == null,
        0,
        1,
        () ->
            unapplied
                + "; a limit of the store changes when all nodes run and have the same value");
  }

  /// @param message has `%s` for the name of the node
  private void nodes(AlarmKind name, ClusterView cluster, Set<String> bad, String message) {
    alarms.keepOnly(name, List.copyOf(cluster.addresses().keySet()));
    for (String node : cluster.addresses().keySet()) {
      boolean isBad = bad.contains(node);
      alarms.see(name, node, isBad, !isBad, 0, 1, () -> message.replace("%s", node));
    }
  }
}
