package io.relais.broker.forwarding;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Detects slow cluster nodes, which respond to a [Barrier] request long after all other nodes, and
/// so keep this node's clients waiting.
///
/// Owner: the lock of the barrier.
final class AnswerDelays {
  static final Duration DELAY_MIN = Duration.ofMillis(200);
  static final Duration WINDOW = Duration.ofSeconds(30);

  /// A node counts as slow if its responses were late in at least this many different seconds
  /// within [#WINDOW]. So a single garbage collection pause does not make a node slow.
  static final int SECONDS_MIN = 3;

  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  /// The times at which each node was late, recorded at most once per second.
  private final Map<String, ArrayDeque<Long>> lateNanos = new HashMap<>();

  /// @param waitedNanos how long the request waited when only this node's response was missing
  void onLastAnswer(String node, long waitedNanos, long nowNanos) {
    if (waitedNanos < DELAY_MIN.toNanos()) {
      return;
    }
    ArrayDeque<Long> times = lateNanos.computeIfAbsent(node, unused -> new ArrayDeque<>());
    if (times.isEmpty() || nowNanos - times.getLast() >= SECOND_NANOS) {
      times.addLast(nowNanos);
    }
    if (times.size() > SECONDS_MIN) {
      times.removeFirst();
    }
  }

  void forget(String node) {
    lateNanos.remove(node);
  }

  /// Returns the nodes that were late in [#SECONDS_MIN] different seconds within the last
  /// [#WINDOW].
  Set<String> slowNodes(long nowNanos) {
    lateNanos.values().forEach(times -> times.removeIf(time -> nowNanos - time > WINDOW.toNanos()));
    lateNanos.values().removeIf(ArrayDeque::isEmpty);
    return lateNanos.entrySet().stream()
        .filter(node -> node.getValue().size() >= SECONDS_MIN)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }
}
