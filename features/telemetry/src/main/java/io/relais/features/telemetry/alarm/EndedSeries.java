package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.Rule;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An index of the series whose devices were removed. Such a series raises no alarm until it gets a
/// newer point. Immutable.
public final class EndedSeries {
  /// The removal time that is returned for a series whose device was not removed.
  static final long NOT_ENDED = Long.MIN_VALUE;

  /// Selects the series of a rule that have at least these tags.
  ///
  /// @param field restricts the selection to the alarms on this field. An empty string selects the
  ///   alarms that have no field, and null selects all alarms
  public record Selector(String rule, Map<String, String> tags, @Nullable String field) {
    /// Whether an alarm of the rule watches these series and no others.
    public boolean isOnlySubjectOf(Rule.Condition alarm) {
      return alarm.tags().equals(tags) && (field == null || field.equals(fieldOf(alarm)));
    }
  }

  /// The series of one removed device.
  ///
  /// @param name the most recent name of the device
  /// @param millis when the device was removed, by the system clock, which also timestamps the
  ///   points
  /// @param logTimeMillis the same moment by the store's clock, which timestamps discovery messages
  public record Ending(String name, long millis, long logTimeMillis, List<Selector> series) {}

  private final Map<Selector, Long> endedMillis = new HashMap<>();
  private final Map<String, Set<Set<String>>> tagNamesByRule = new HashMap<>();

  public EndedSeries(Collection<Ending> endings) {
    for (Ending ending : endings) {
      for (Selector selector : ending.series) {
        endedMillis.merge(selector, ending.millis, Math::max);
        tagNamesByRule
            .computeIfAbsent(selector.rule, unused -> new HashSet<>())
            .add(selector.tags.keySet());
      }
    }
  }

  boolean hasAny(String rule) {
    return tagNamesByRule.containsKey(rule);
  }

  /// Returns when the device of this series and alarm was last removed, or [#NOT_ENDED] if it was
  /// not removed.
  long endedMillis(String rule, Rule.Condition alarm, Map<String, String> tags) {
    long latest = NOT_ENDED;
    for (Set<String> names : tagNamesByRule.getOrDefault(rule, Set.of())) {
      Map<String, String> selected = new HashMap<>(tags);
      selected.keySet().retainAll(names);
      for (Selector selector :
          List.of(
              new Selector(rule, selected, null), new Selector(rule, selected, fieldOf(alarm)))) {
        latest = Math.max(latest, endedMillis.getOrDefault(selector, NOT_ENDED));
      }
    }
    return latest;
  }

  private static String fieldOf(Rule.Condition alarm) {
    return requireNonNullElse(alarm.field(), "");
  }
}
