package io.relais.features.telemetry.history;

import io.relais.rules.history.Coverage;
import io.relais.rules.history.Curves;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Histories of one rule, `plant`, whose stream has 100 messages.
final class SampleHistories {
  static final long STREAM = 7;
  private static final Map<String, NodeHistory.Progress> DELIVERED =
      Map.of("plant", new NodeHistory.Progress(STREAM, 100));

  private SampleHistories() {}

  static NodeHistory whole(String node) {
    return of(node, List.of());
  }

  /// A node that joined after the messages had been deleted from the store.
  static NodeHistory fresh(String node) {
    return new NodeHistory(node, DELIVERED, Coverage.NONE, false);
  }

  static NodeHistory withGap(String node, long fromMillis, long toMillis) {
    return of(node, List.of(new Curves.Gap(fromMillis, toMillis)));
  }

  static NodeHistory damaged(NodeHistory history) {
    return new NodeHistory(history.node(), history.progress(), history.coverage(), true);
  }

  private static NodeHistory of(String node, List<Curves.Gap> gaps) {
    return new NodeHistory(
        node,
        DELIVERED,
        new Coverage(Map.of("plant", new Coverage.Part(STREAM, 100, gaps))),
        false);
  }

  static Survey survey(NodeHistory... answers) {
    return new Survey(Set.of("a", "b", "c"), List.of(answers), Set.of(), Set.of(), true);
  }
}
