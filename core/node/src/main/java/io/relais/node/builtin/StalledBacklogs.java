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
import java.util.List;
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
    List<Trouble> found = new ArrayList<>(ofRules(store.streams().all(), store.node()));
    found.addAll(ofWebhooks(store.streams().all(), store.node(), store::isUp));
    for (String bridge :
        new BridgeBacklogs(broker).onlyOfOtherNodes(running.configuration().bridges().keySet())) {
      found.add(
          trouble("bridge " + bridge, "the bridge %s is stopped".formatted(bridge), store.node()));
    }
    return found;
  }

  static List<Trouble> ofRules(List<StreamState> streams, String leader) {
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
        String problem =
            "the rule %s delivers nothing to %s, and %d messages are waiting"
                .formatted(
                    stream.name(),
                    String.join(", ", stalled).replace("$", ""),
                    stalled.stream().mapToLong(stream::waiting).max().orElse(0));
        found.add(trouble(PausedBacklogs.RULE + " " + stream.name(), problem, leader));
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
        .map(stream -> Streams.labelOf(stream.name()))
        .map(webhook -> trouble(webhook, "the %s is stopped".formatted(webhook), leader))
        .toList();
  }

  /// Each node writes its own history, and the leader serves all other destinations.
  private static boolean isTaskOf(String leader, String follower) {
    return !Rule.isHistory(follower) || follower.equals(Rule.historyOf(leader));
  }

  private static Trouble trouble(String subject, String problem, String leader) {
    return new Trouble(
        STALLED,
        subject,
        "%s, because the leader %s lacks this entry, which other nodes have. Give all nodes the same configuration"
            .formatted(problem, leader));
  }
}
