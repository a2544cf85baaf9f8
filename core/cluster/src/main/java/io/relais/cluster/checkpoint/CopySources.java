package io.relais.cluster.checkpoint;

import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Chooses the node from which this node copies a checkpoint. The leader is preferred, because it
/// retains its log during the copy. A node whose copy was unusable is excluded for a while.
///
/// Owner: guarded by this object's lock.
final class CopySources {
  static final Duration EXCLUSION_PERIOD = Duration.ofSeconds(15);

  private final Clock clock;
  private final Map<String, Long> unusableNanos = new HashMap<>();

  CopySources(Clock clock) {
    this.clock = clock;
  }

  /// Returns the node to copy a checkpoint from, or null if all candidates are currently excluded.
  synchronized @Nullable String choose(String leader, Map<String, Presence> others) {
    unusableNanos.values().removeIf(nanos -> clock.nanos() - nanos >= EXCLUSION_PERIOD.toNanos());
    Presence leading = others.get(leader);
    boolean isLeaderDamaged = leading != null && leading.health().isDamaged();
    List<String> candidates =
        others.values().stream()
            .filter(Presence::isHealthy)
            .map(Presence::node)
            .sorted()
            .collect(Collectors.toCollection(ArrayList::new));
    // A leader with a damaged store is still tried last, because the damaged file may not be in its
    // checkpoint.
    candidates.add(isLeaderDamaged ? candidates.size() : 0, leader);
    candidates.removeAll(unusableNanos.keySet());
    return candidates.isEmpty() ? null : candidates.getFirst();
  }

  synchronized void onUnusable(String source) {
    unusableNanos.put(source, clock.nanos());
  }
}
