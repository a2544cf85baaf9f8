package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Alarm;
import io.relais.api.StoredField;
import io.relais.features.alarms.ValueConditions;
import io.relais.features.alarms.ValueConditions.Condition;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lets the notifications feature look up the alarm conditions of data rules.
///
/// @param ended tests whether an alarm has ended because its series or its device was removed
public record RuleConditions(
    Supplier<List<Rule>> rules,
    Predicate<Trouble.Origin> normal,
    Predicate<Trouble.Origin> ended,
    BooleanSupplier current)
    implements ValueConditions {
  @Override
  public @Nullable Condition find(Trouble.Origin origin) {
    if (ended.test(origin)) {
      return null;
    }
    for (Rule rule : rules.get()) {
      for (Rule.Condition condition : rule.alarms()) {
        if (rule.name().equals(origin.rule()) && condition.name().equals(origin.condition())) {
          return new Condition(
              condition.channels(),
              origin.tags() == null ? null : watch(rule, condition, origin.tags()),
              condition.repeat());
        }
      }
    }
    return null;
  }

  @Override
  public boolean isNormal(Trouble.Origin origin) {
    return normal.test(origin);
  }

  @Override
  public boolean isCurrent() {
    return current.getAsBoolean();
  }

  @Override
  public Set<String> channels() {
    return rules.get().stream()
        .flatMap(rule -> rule.alarms().stream())
        .flatMap(condition -> condition.channels().stream())
        .collect(Collectors.toSet());
  }

  private static Alarm.Watch watch(Rule rule, Rule.Condition condition, Map<String, String> tags) {

    String which =
        tags.entrySet().stream()
            .filter(tag -> !condition.tags().containsKey(tag.getKey()))
            .map(Map.Entry::getValue)
            .collect(Collectors.joining(", "));
    Optional<Rule.Mapping> field =
        rule.fields().stream()
            .filter(mapping -> mapping.name().equals(condition.field()))
            .findFirst();
    return new Alarm.Watch(
        condition.name() + (which.isEmpty() ? "" : " (" + which + ")"),
        new StoredField(
            rule.name(), requireNonNullElse(condition.field(), ""), StoredField.tagsOf(tags)),
        field.map(Rule.Mapping::unit).orElse(null),
        field.filter(mapping -> mapping.map().size() == 2 && mapping.unit() == null).isPresent(),
        requireNonNullElse(condition.silence(), condition.duration()).toSeconds());
  }
}
