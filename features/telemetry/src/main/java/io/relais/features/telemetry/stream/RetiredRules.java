package io.relais.features.telemetry.stream;

import io.relais.runtime.Clock;
import io.relais.storage.StreamState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The removed rules whose last messages the history of a cluster node still writes. The nodes
/// apply a removal one after another, and the stream goes on until the last of them has. A history
/// that stopped at once would lack points of the others, and would have to copy their history.
///
/// Owner: the lock of `Telemetry`. Limits: a rule stays for at most [#TIME_MAX].
public final class RetiredRules {
  private static final Duration TIME_MAX = Duration.ofMinutes(1);

  private record Retired(ActiveRule rule, long sinceNanos) {}

  private final Map<String, Retired> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final String follower;
  private final Clock clock;

  /// @param follower the name under which the store keeps the read offsets of this node's history
  public RetiredRules(String follower, Clock clock) {
    this.follower = follower;
    this.clock = clock;
  }

  /// Retires the rules that the history no longer has.
  public void onChange(List<ActiveRule> before, List<ActiveRule> after) {
    before.forEach(rule -> byName.put(rule.rule().name(), new Retired(rule, clock.nanos())));
    after.forEach(rule -> byName.remove(rule.rule().name()));
  }

  /// Forgets the rules whose streams have nothing more for the history, or whose time is over.
  ///
  /// @return whether there were any
  public boolean expire(Function<String, @Nullable StreamState> streams) {
    return byName
        .values()
        .removeIf(
            retired -> {
              StreamState stream = streams.apply(retired.rule.rule().name());
              return stream == null
                  || !(stream.isActive(follower) || stream.waiting(follower) > 0)
                  || clock.nanos() - retired.sinceNanos > TIME_MAX.toNanos();
            });
  }

  /// @return whether the rule was retired
  public boolean remove(String name) {
    return byName.remove(name) != null;
  }

  public List<ActiveRule> all() {
    return byName.values().stream().map(Retired::rule).toList();
  }
}
