package io.relais.admin.calls;

import io.relais.api.Json;
import io.relais.api.RuleDefinition;
import io.relais.telemetry.rule.Format;
import io.relais.telemetry.rule.Layout;
import io.relais.telemetry.rule.Rule;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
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
      Stream.of(
              RuleDefinition.class, RuleDefinition.Condition.class, RuleDefinition.Republish.class)
          .flatMap(type -> Stream.of(type.getRecordComponents()))
          .map(RecordComponent::getName)
          .filter(name -> name.matches(".*[A-Z].*"))
          .collect(
              Collectors.toUnmodifiableMap(
                  name -> name,
                  name ->
                      name.replace("Seconds", "")
                          .replaceAll("[A-Z]", "-$0")
                          .toLowerCase(Locale.ROOT)));

  private RuleDefinitions() {}

  static RuleDefinition of(Rule rule) {
    Layout layout = rule.layout();
    return new RuleDefinition(
        rule.filter(),
        rule.to(),
        seconds(rule.retention()),
        rule.fields().stream().map(RuleDefinitions::of).toList(),
        rule.otherFields(),
        rule.timeField(),
        rule.timeUnit() == null ? null : UNITS.get(rule.timeUnit()),
        rule.alarms().stream().map(RuleDefinitions::of).toList(),
        layout.format() == Format.AUTO ? null : layout.format().word(),
        layout.proto(),
        layout.protoMessage(),
        layout.readings(),
        layout.nameField(),
        layout.valueField(),
        unlessEmpty(layout.tags()),
        unlessEmpty(layout.ignore()),
        layout.timeZone() == null ? null : layout.timeZone().getId(),
        layout.timeFormat(),
        seconds(rule.summaryRetention()),
        rule.schema() == null ? null : JsonNodeFactory.instance.stringNode(rule.schema()),
        rule.condition(),
        unlessEmpty(
            rule.computed().stream()
                .map(one -> new RuleDefinition.Computed(one.name(), one.expression()))
                .toList()),
        rule.republish() == null ? null : of(rule.republish()));
  }

  /// Clients of earlier releases refuse fields that they do not know, so unused ones are left out.
  private static <T> @Nullable List<T> unlessEmpty(List<T> list) {
    return list.isEmpty() ? null : list;
  }

  private static RuleDefinition.Field of(Rule.Mapping field) {
    return new RuleDefinition.Field(
        field.from(),
        field.name(),
        field.scale(),
        field.offset(),
        field.type() == Rule.Type.AUTO ? null : field.type().name().toLowerCase(Locale.ROOT),
        unlessEmpty(
            field.map().entrySet().stream()
                .map(
                    one ->
                        one.getKey()
                            + "="
                            + BigDecimal.valueOf(one.getValue())
                                .stripTrailingZeros()
                                .toPlainString())
                .toList()),
        field.unit());
  }

  private static RuleDefinition.Republish of(Rule.Republish to) {
    return new RuleDefinition.Republish(
        to.topic(),
        to.split(),
        to.payload(),
        to.addTime(),
        to.addPublisher(),
        to.onChange(),
        seconds(to.throttle()),
        seconds(to.expiry()),
        to.qos(),
        to.retain());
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
        seconds(alarm.silence()),
        unlessEmpty(alarm.channels()));
  }

  private static @Nullable Long seconds(@Nullable Duration duration) {
    return duration == null ? null : duration.toSeconds();
  }

  /// The rule as an entry of `telemetry.rules`.
  static JsonNode setting(RuleDefinition rule) {
    // Parsed from text, so that its numbers equal those of a stored revision.
    JsonNode json = Json.MAPPER.readTree(Json.MAPPER.writeValueAsBytes(rule));
    if (json.path("schema").isContainer()) {
      ((ObjectNode) json).put("schema", json.get("schema").toString());
    }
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
      field = field.replaceFirst("(?<![^.])" + names.getValue() + "$", names.getKey());
    }
    return field;
  }
}
