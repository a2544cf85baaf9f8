package io.relais.admin.calls;

import io.relais.api.Json;
import io.relais.api.RuleDefinition;
import io.relais.telemetry.rule.Rule;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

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

  /// The fields whose keys in the configuration have another name.
  private static final Map<String, String> KEYS =
      Map.of(
          "retentionSeconds",
          "retention",
          "otherFields",
          "other-fields",
          "timeField",
          "time-field",
          "timeUnit",
          "time-unit",
          "durationSeconds",
          "duration",
          "silenceSeconds",
          "silence");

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

  /// The rule as an entry of `telemetry.rules`.
  static JsonNode setting(RuleDefinition rule) {
    // Parsed from text, so that its numbers equal those of a stored revision.
    JsonNode json = Json.MAPPER.readTree(Json.MAPPER.writeValueAsBytes(rule));
    renameFields(json);
    return json;
  }

  private static void renameFields(JsonNode json) {
    if (json instanceof ObjectNode object) {
      object.removeNulls();
      KEYS.forEach(
          (field, key) -> {
            if (object.has(field)) {
              object.set(key, object.remove(field));
            }
          });
    }
    json.forEach(RuleDefinitions::renameFields);
  }

  /// Translates a key like `alarms.0.silence` to the field `alarms[0].silenceSeconds`.
  static String field(String key) {
    String field = key.replaceAll("\\.(\\d+)", "[$1]");
    for (Map.Entry<String, String> names : KEYS.entrySet()) {
      field = field.replace(names.getValue(), names.getKey());
    }
    return field;
  }
}
