package io.relais.admin;

import io.relais.api.RuleDefinition;
import io.relais.telemetry.rule.Rule;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Translates telemetry rules for the API.
final class RuleDefinitions {
  private static final Map<TimeUnit, String> UNITS =
      Map.of(
          TimeUnit.SECONDS,
          "s",
          TimeUnit.MILLISECONDS,
          "ms",
          TimeUnit.MICROSECONDS,
          "us",
          TimeUnit.NANOSECONDS,
          "ns");

  private RuleDefinitions() {}

  static RuleDefinition of(Rule rule) {
    return new RuleDefinition(
        rule.filter(),
        rule.to(),
        seconds(rule.retention()),
        rule.fields().stream()
            .map(
                field ->
                    new RuleDefinition.Field(
                        field.from(), field.name(), field.scale(), field.offset()))
            .toList(),
        rule.otherFields(),
        rule.timeField(),
        rule.timeUnit() == null ? null : UNITS.get(rule.timeUnit()),
        rule.alarms().stream().map(RuleDefinitions::of).toList());
  }

  private static RuleDefinition.Condition of(Rule.Condition alarm) {
    return new RuleDefinition.Condition(
        alarm.name(),
        alarm.field(),
        alarm.tags().entrySet().stream()
            .map(tag -> tag.getKey() + ":" + tag.getValue())
            .sorted()
            .toList(),
        alarm.above(),
        alarm.below(),
        seconds(alarm.duration()),
        seconds(alarm.silence()));
  }

  private static @Nullable Long seconds(@Nullable Duration duration) {
    return duration == null ? null : duration.toSeconds();
  }
}
