package io.relais.features.alarms;

import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.ordering.ClusterView;
import io.relais.node.feature.AlarmKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the cluster every second, and reports to [Alarms].
///
/// Owner: the `relais-alarms` thread.
final class ClusterWatch {
  private static final int QUIET_SECONDS = 3;
  // how long the alarm about lost log data stays active
  private static final int LOSS_SECONDS = 3_600;

  private final Alarms alarms;
  private final String localNode;
  private long seconds;
  private long unappliedSeconds;

  ClusterWatch(Alarms alarms, String localNode) {
    this.localNode = localNode;
    this.alarms = alarms;
  }

  /// Checks the nodes of the cluster. Only the leader can report that a node has stopped
  /// responding.
  ///
  /// @param delaying the other nodes that have recently kept subscribers on this node waiting
  void checkNodes(
      ClusterView cluster,
      List<NodeProblem> problems,
      Set<String> delaying,
      boolean isUpgradePending) {
    seconds++;
    Map<String, String> aside = messages(problems, NodeProblem.Kind.STEPPED_ASIDE);
    nodes(NodeAlarm.NODE_STEPPED_ASIDE.kind, cluster, aside);
    nodes(NodeAlarm.NODE_DIVERGED.kind, cluster, messages(problems, NodeProblem.Kind.DIVERGED));
    nodes(NodeAlarm.NODE_CLONED.kind, cluster, messages(problems, NodeProblem.Kind.CLONED));

    List<String> gone = cluster.silent().stream().filter(node -> !aside.containsKey(node)).toList();
    alarms.keepOnly(NodeAlarm.NODE_GONE.kind, gone);
    for (String silent : gone) {
      alarms.report(
          NodeAlarm.NODE_GONE.kind,
          silent,
          "%s is not responding to the other nodes".formatted(silent));
    }

    Map<String, String> slow =
        messages(
            delaying,
            "%s delays subscriptions on this node; drain it, and check its disk, CPU and network");
    slow.putAll(messages(problems, NodeProblem.Kind.SLOW));
    slow.putAll(
        messages(
            cluster.slow(),
            "%s is far behind, so publishers are slowed down; check its CPU, disk and network"));
    nodes(NodeAlarm.NODE_SLOW.kind, cluster, slow);
    nodes(
        NodeAlarm.REPLICA_DIFFERS.kind,
        cluster,
        messages(
            cluster.differing(),
            "the data on %s has diverged from this node's data; if a majority agrees, the node outside"
                + " that majority stops and copies the majority's data at its next start"));

    alarms.report(
        NodeAlarm.UPGRADE_PENDING.kind,
        null,
        isUpgradePending,
        !isUpgradePending,
        0,
        1,
        () ->
            "all nodes run the new version; when you no longer need to roll back, run `relais ctl"
                + " cluster finalize` to enable its new features");

    boolean isCutOff = cluster.isCutOff() && !aside.containsKey(localNode);
    alarms.report(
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
    alarms.report(NodeAlarm.LOG_LOST.kind, null, seconds < LOSS_SECONDS ? loss : null);
  }

  /// Checks for damaged stores. Also runs on a single node.
  ///
  /// @param localDamage the error that names a damaged file on this node, or null if there is none
  /// @param view the state of the cluster, or null on a single node
  void checkStores(
      @Nullable String localDamage, List<NodeProblem> problems, @Nullable ClusterView view) {
    Map<String, String> damaged = messages(problems, NodeProblem.Kind.DAMAGED);
    if (localDamage != null) {
      String advice =
          view != null && view.addresses().size() > 1
              ? NodeProblem.repairAdvice(view.members().size())
              : "the node stops when it reads this file, and backups fail; check the disk, and restore a backup";
      damaged.put(
          localNode,
          "the data of %s is damaged (%s); %s".formatted(localNode, localDamage, advice));
    }
    alarms.keepOnly(NodeAlarm.STORE_DAMAGED.kind, damaged.keySet());
    damaged.forEach((node, message) -> alarms.report(NodeAlarm.STORE_DAMAGED.kind, node, message));
  }

  /// @param rejectionReason why this node cannot apply the settings made through the API, or null
  ///   if it can
  /// @param unapplied describes this node's configured limits that are not in effect in the
  ///   cluster, or null if there are none
  void checkConfiguration(@Nullable String rejectionReason, @Nullable String unapplied) {
    alarms.report(
        NodeAlarm.CONFIGURATION_DIFFERS.kind,
        null,
        rejectionReason != null,
        rejectionReason == null,
        0,
        1,
        () ->
            "the cluster-wide settings made through the API are incompatible with this node's configuration: "
                + rejectionReason);
    // Raise the alarm only after a few seconds, because a changed limit takes a moment to reach all
    // nodes.

    unappliedSeconds = unapplied == null ? 0 : unappliedSeconds + 1;
    alarms.report(
        NodeAlarm.CONFIGURATION_DIFFERS.kind,
        "limits",
        unappliedSeconds > QUIET_SECONDS,
        unapplied == null,
        0,
        1,
        () ->
            unapplied
                + "; a store limit changes only when all nodes are running and have the same value");
  }

  private static Map<String, String> messages(List<NodeProblem> problems, NodeProblem.Kind kind) {
    Map<String, String> byNode = new TreeMap<>();
    problems.stream()
        .filter(problem -> problem.kind() == kind)
        .forEach(problem -> byNode.put(problem.node(), problem.message()));
    return byNode;
  }

  /// @param message a template in which `%s` stands for the node's name
  private static Map<String, String> messages(Set<String> nodes, String message) {
    Map<String, String> byNode = new TreeMap<>();
    nodes.forEach(node -> byNode.put(node, message.replace("%s", node)));
    return byNode;
  }

  /// @param messages the alarm message for each node that has the problem
  private void nodes(AlarmKind name, ClusterView cluster, Map<String, String> messages) {
    alarms.keepOnly(name, List.copyOf(cluster.addresses().keySet()));
    for (String node : cluster.addresses().keySet()) {
      alarms.report(name, node, messages.get(node));
    }
  }
}
