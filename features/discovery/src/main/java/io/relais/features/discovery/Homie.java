package io.relais.features.discovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads devices of the Homie convention: 3 and 4 have a topic for each attribute, and 5 one
/// description.
final class Homie {
  static final String PREFIX = "homie/";

  /// The topic that makes a device known.
  static final Pattern ROOT = Pattern.compile("homie/([^/]+/\\$homie|5/[^/]+/\\$description)");

  private Homie() {}

  /// Whether a topic describes a device, and does not tell its state.
  static boolean isConfig(String topic) {
    return topic.startsWith(PREFIX)
        && switch (topic.substring(topic.lastIndexOf('/') + 1)) {
          case "$homie",
              "$description",
              "$name",
              "$nodes",
              "$properties",
              "$unit",
              "$datatype",
              "$implementation" ->
              true;
          default -> false;
        };
  }

  /// @throws IllegalArgumentException with what is wrong
  static Announced read(String topic, SortedMap<String, String> payloads) {
    String base = topic.substring(0, topic.lastIndexOf('/') + 1);
    SortedMap<String, String> own = payloads.subMap(base, base + Character.MAX_VALUE);
    List<Entity> entities = new ArrayList<>();
    Config description = Config.of(own.getOrDefault(base + "$description", "{}"));
    description
        .members("nodes")
        .forEach(
            (node, about) ->
                about
                    .members("properties")
                    .forEach(
                        (property, one) ->
                            entities.add(entity(base + node + "/" + property, one::text))));
    list(own, base + "$nodes")
        .flatMap(
            node ->
                list(own, base + node + "/$properties")
                    .map(property -> base + node + "/" + property))
        .limit(Announced.ENTITIES_MAX)
        .forEach(at -> entities.add(entity(at, key -> own.getOrDefault(at + "/$" + key, ""))));
    var state =
        new Announced.Signal(
            new ValueSource(base + "$state", ""),
            List.of("ready", "init", "sleeping", "alert"),
            List.of("lost", "disconnected"));
    return new Announced(
        "homie:" + base.substring(PREFIX.length(), base.length() - 1),
        own.getOrDefault(base + "$name", description.text("name")),
        own.getOrDefault(base + "$implementation", description.text("type")),
        List.copyOf(own.keySet()),
        entities,
        List.of(List.of(state)));
  }

  private static Stream<String> list(Map<String, String> payloads, String topic) {
    return Stream.of(payloads.getOrDefault(topic, "").split(","))
        .map(String::strip)
        .filter(one -> !one.isEmpty())
        .distinct();
  }

  private static Entity entity(String topic, UnaryOperator<String> attribute) {
    String id = topic.substring(topic.lastIndexOf('/') + 1);
    return new Entity(
        attribute.apply("name").isEmpty() ? id : attribute.apply("name"),
        attribute.apply("unit"),
        id,
        Entity.Category.MAIN,
        attribute.apply("datatype").equals("boolean") ? List.of("false", "true") : List.of(),
        List.of(new ValueSource(topic, "")),
        0);
  }
}
