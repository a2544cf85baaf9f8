package io.relais.broker.access;

import io.relais.protocol.TopicTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Finds the access rules that may match a topic, without trying each rule. A level with `%u` or
/// `%c` counts as a wildcard here, so one index serves all clients.
///
/// Owner: immutable.
final class RuleIndex {
  private final TopicTree<int[]> byFilter = new TopicTree<>();

  RuleIndex(List<Rule> rules) {
    Map<String, List<Integer>> positions = new HashMap<>();
    for (int i = 0; i < rules.size(); i++) {
      if (!rules.get(i).isConnectRule()) {
        positions
            .computeIfAbsent(widened(rules.get(i).filter()), unused -> new ArrayList<>())
            .add(i);
      }
    }
    positions.forEach(
        (filter, all) -> byFilter.put(filter, all.stream().mapToInt(Integer::intValue).toArray()));
  }

  private static String widened(String filter) {
    String[] levels = filter.split("/", -1);
    Arrays.setAll(levels, i -> FilterPattern.namesClients(levels[i]) ? "+" : levels[i]);
    return String.join("/", levels);
  }

  /// Whether [#forEach] finds every rule that can match the topic. A wildcard does not match a
  /// first level like `$SYS`, but the filter `$%u/a` can.
  static boolean covers(String topic) {
    return !topic.startsWith("$");
  }

  /// Passes on the ascending positions of the rules of each filter that matches the topic.
  void forEach(String topic, Consumer<int[]> positions) {
    byFilter.match(topic, positions);
  }
}
