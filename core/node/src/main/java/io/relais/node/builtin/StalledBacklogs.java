package io.relais.node.builtin;

import io.relais.broker.administration.Administration;
import io.relais.cluster.Store;
import io.relais.connectors.BridgeBacklogs;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the destinations of rules, and the bridges, that other nodes configure but the leader does
/// not. Only the leader delivers to them, so their messages wait. A webhook stalls only if all
/// nodes that configure it are down, because such a node takes over.
///
/// Owner: any thread of the leader.
record StalledBacklogs(Administration broker, RunningConfiguration running) {
  /// Raised after ten checks, because a change reaches the nodes at different times.
  static final AlarmKind STALLED = AlarmKind.outage("backlog-stalled");

  List<Trouble> troubles() {
    Store store = broker.store();
    // A node that has rejected the stored settings raises `configuration-differs` instead.
    if (!store.isShared() || running.rejectionReason() != null) {
      return List.of();
    }
    String leader = store.node();
    List<Trouble> found = new ArrayList<>(ofRules(store.streams().all(), leader, store::isUp));
    found.addAll(ofWebhooks(store.streams().all(), leader, store::isUp));
    new BridgeBacklogs(broker)
        .onlyOfOtherNodes(running.configuration().bridges().keySet())
        .forEach(
            (bridge, nodes) ->
                found.add(
                    new Trouble(
                        STALLED,
                        "bridge " + bridge,
                        "the bridge %s is stopped, %s. A new or paused bridge collects nothing until the leader has it"
                            .formatted(bridge, cause(nodes, leader, store::isUp)))));
    return found;
  }

  static List<Trouble> ofRules(List<StreamState> streams, String leader, Predicate<String> isUp) {
    List<Trouble> found = new ArrayList<>();
    for (StreamState stream : streams) {
      if (!Streams.prefixOf(stream.name()).isEmpty()) {
        continue;
      }
      List<String> served = stream.wanted().getOrDefault(leader, List.of());
      List<String> stalled =
          stream.followers().keySet().stream()
              .filter(follower -> stream.isActive(follower) && !served.contains(follower))
              .filter(follower -> isTaskOf(leader, follower))
              .toList();
      if (!stalled.isEmpty()) {
        Set<String> nodes = new TreeSet<>();
        stream
            .wanted()
            .forEach(
                (node, followers) -> {
                  if (!Collections.disjoint(followers, stalled)) {
                    nodes.add(node);
                  }
                });
        String message =
            "the rule %s delivers nothing to %s, and %d messages are waiting, %s"
                .formatted(
                    stream.name(),
                    String.join(", ", stalled).replace("$", ""),
                    stalled.stream().mapToLong(stream::waiting).max().orElse(0),
                    cause(nodes, leader, isUp));
        found.add(new Trouble(STALLED, PausedBacklogs.RULE + " " + stream.name(), message));
      }
    }
    return found;
  }

  static List<Trouble> ofWebhooks(
      List<StreamState> streams, String leader, Predicate<String> isUp) {
    return streams.stream()
        .filter(stream -> !Streams.prefixOf(stream.name()).isEmpty())
        .filter(stream -> !stream.wanted().isEmpty())
        .filter(stream -> stream.wanted().keySet().stream().noneMatch(isUp))
        .map(
            stream -> {
              String webhook = Streams.labelOf(stream.name());
              String cause = cause(stream.wanted().keySet(), leader, isUp);
              return new Trouble(
                  STALLED, webhook, "the %s is stopped, %s".formatted(webhook, cause));
            })
        .toList();
  }

  /// Each node writes its own history, and the leader serves all other destinations.
  private static boolean isTaskOf(String leader, String follower) {
    return !Rule.isHistory(follower) || follower.equals(Rule.historyOf(leader));
  }

  /// @param nodes the nodes that have the entry
  private static String cause(Set<String> nodes, String leader, Predicate<String> isUp) {
    String names = String.join(", ", new TreeSet<>(nodes));
    return nodes.stream().anyMatch(isUp)
        ? "because the leader %s lacks this entry, unlike %s. Give all nodes the same configuration"
            .formatted(leader, names)
        : "because only nodes that are down have this entry: %s. Start or remove them"
            .formatted(names);
  }
}
