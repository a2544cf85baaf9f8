package io.relais.features.telemetry.rule;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.Json;
import io.relais.api.RuleDefinition;
import io.relais.rules.rule.RecordComponents;
import io.relais.rules.rule.Rule;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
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

/// Converts data rules to and from their API representation, by matching the names and types of
/// record components.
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

  /// Maps API field names to setting names, for the fields where the two differ.
  private static final Map<String, String> KEYS =
      Stream.of(RuleDefinition.class.getNestMembers())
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
    Map<String, Object> values = RecordComponents.of(rule);
    values.putAll(RecordComponents.of(rule.layout()));
    if (rule.isDatabase()) {
      values.put("database", true);
    }
    return definition(RuleDefinition.class, values);
  }

  private static <T> T definition(Class<T> type, Map<String, Object> values) {
    return RecordComponents.construct(
        type,
        field -> {
          Object value =
              toApi(field.getGenericType(), values.get(field.getName().replace("Seconds", "")));
          // Optional lists and flags are omitted if they are empty or false.
          boolean isOptional = field.getAccessor().isAnnotationPresent(JsonInclude.class);
          return isOptional && (List.of().equals(value) || Boolean.FALSE.equals(value))
              ? null
              : value;
        });
  }

  private static @Nullable Object toApi(Type targetType, @Nullable Object value) {
    return switch (value) {
      // Rounded up, because 0 would turn a setting off.
      case Duration duration -> duration.plusSeconds(1).minusNanos(1).toSeconds();
      case ZoneId zone -> zone.getId();
      case TimeUnit unit -> UNITS.get(unit);
      case Enum<?> choice when choice.name().equals("AUTO") -> null;
      case Enum<?> choice -> choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
      case String text when targetType.equals(JsonNode.class) ->
          JsonNodeFactory.instance.stringNode(text);
      case Record part -> definition((Class<?>) targetType, RecordComponents.of(part));
      case Map<?, ?> pairs -> toApi(pairs);
      case List<?> items -> {
        Type element = ((ParameterizedType) targetType).getActualTypeArguments()[0];
        yield items.stream().map(item -> toApi(element, item)).toList();
      }
      case null, default -> value;
    };
  }

  /// Formats a map as strings. Number mappings like `ON=1` keep their order. Tags like `site:lyon`
  /// are unordered, so they are sorted.
  private static List<String> toApi(Map<?, ?> pairs) {
    List<String> numbers = new ArrayList<>();
    List<String> tags = new ArrayList<>();
    pairs.forEach(
        (name, value) -> {
          if (value instanceof Double number) {
            numbers.add(
                name + "=" + BigDecimal.valueOf(number).stripTrailingZeros().toPlainString());
          } else {
            tags.add(name + ":" + value);
          }
        });
    return Stream.concat(numbers.stream(), tags.stream().sorted()).toList();
  }

  /// Converts the rule to an entry of `telemetry.rules`.
  static JsonNode setting(RuleDefinition rule) {
    // Serialize and reparse, so that numbers get the same JSON node types as in a stored
    // configuration revision.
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

  /// Translates a setting like `alarms.0.silence` to the API field `alarms[0].silenceSeconds`.
  static String field(String key) {
    String field = key.replaceAll("\\.(\\d+)", "[$1]");
    for (Map.Entry<String, String> names : KEYS.entrySet()) {
      field = field.replaceFirst("(?<![^.])" + names.getValue() + "$", names.getKey());
    }
    return field;
  }
}
