package io.relais.features.discovery;

import io.relais.api.DeviceControl.Action;
import io.relais.api.DiscoveredDevice.Availability;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses devices that follow the Homie convention. Versions 3 and 4 use one topic per attribute,
/// and version 5 uses a single description.
final class Homie {
  static final String PREFIX = "homie/";

  /// Matches the topic that announces a device.
  static final Pattern ROOT = Pattern.compile("homie/([^/]+/\\$homie|5/[^/]+/\\$description)");

  /// Maps the Homie `$state` values to an availability. `init` and `alert` are omitted, because
  /// they do not show that the device is working.
  private static final Map<String, Availability> STATES =
      Map.of(
          "ready",
          Availability.ONLINE,
          "sleeping",
          Availability.ASLEEP,
          "lost",
          Availability.OFFLINE,
          "disconnected",
          Availability.OFFLINE);

  private Homie() {}

  /// Whether a topic describes a device, as opposed to reporting its state.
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
              "$settable",
              "$format",
              "$implementation" ->
              true;
          default -> false;
        };
  }

  /// @throws IllegalArgumentException if the device's description is invalid, with the reason
  static DeviceAnnouncement read(String topic, SortedMap<String, String> payloads) {
    String base = topic.substring(0, topic.lastIndexOf('/') + 1);
    SortedMap<String, String> devicePayloads = payloads.subMap(base, base + Character.MAX_VALUE);
    List<Entity> entities = new ArrayList<>();
    Config description = Config.of(devicePayloads.getOrDefault(base + "$description", "{}"));
    var state = new Liveness(new Liveness.Signal(new ValueSource(base + "$state", ""), STATES));
    description
        .members("nodes")
        .forEach(
            (node, nodeConfig) ->
                nodeConfig
                    .members("properties")
                    .forEach(
                        (property, propertyConfig) ->
                            entities.add(
                                entity(
                                    base + node + "/" + property,
                                    nodeConfig.text("name"),
                                    propertyConfig::text,
                                    state))));
    list(devicePayloads, base + "$nodes")
        .flatMap(
            node ->
                list(devicePayloads, base + node + "/$properties")
                    .map(property -> base + node + "/" + property))
        .limit(DeviceAnnouncement.ENTITIES_MAX + 1)
        .forEach(
            propertyTopic ->
                entities.add(
                    entity(
                        propertyTopic,
                        devicePayloads.getOrDefault(
                            propertyTopic.substring(0, propertyTopic.lastIndexOf('/')) + "/$name",
                            ""),
                        key -> devicePayloads.getOrDefault(propertyTopic + "/$" + key, ""),
                        state)));
    return new DeviceAnnouncement(
        "homie:" + base.substring(PREFIX.length(), base.length() - 1),
        Entity.label(devicePayloads.getOrDefault(base + "$name", description.text("name"))),
        Entity.label(
            devicePayloads.getOrDefault(base + "$implementation", description.text("type"))),
        "",
        List.copyOf(devicePayloads.keySet()),
        entities,
        List.of(state),
        List.of());
  }

  private static Stream<String> list(Map<String, String> payloads, String topic) {
    return Stream.of(payloads.getOrDefault(topic, "").split(","))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .distinct();
  }

  private static Entity entity(
      String topic, String nodeName, UnaryOperator<String> attribute, Liveness state) {
    String id = topic.substring(topic.lastIndexOf('/') + 1);
    String node = Entity.label(nodeName);
    String name = Entity.label(attribute.apply("name").isEmpty() ? id : attribute.apply("name"));
    boolean isBinary = attribute.apply("datatype").equals("boolean");
    List<DeviceCommand> commands = new ArrayList<>();
    if (attribute.apply("settable").equals("true")) {
      if (isBinary) {
        commands.add(new DeviceCommand(Action.ON, topic + "/set", "true", 1, false));
        commands.add(new DeviceCommand(Action.OFF, topic + "/set", "false", 1, false));
      } else if (attribute.apply("unit").equals("%")
          && attribute.apply("format").matches("|[01]:100")) {
        commands.add(new DeviceCommand(Action.LEVEL, topic + "/set", "{{ level }}", 1, false));
      }
    }
    return new Entity(
        topic.substring(PREFIX.length()),
        name.toLowerCase(Locale.ROOT).contains(node.toLowerCase(Locale.ROOT))
            ? name
            : node + " " + name,
        attribute.apply("unit"),
        id,
        Entity.Category.MAIN,
        isBinary ? List.of("false", "true") : List.of(),
        List.of(new ValueSource(topic, "")),
        commands,
        state,
        attribute.apply("name").isEmpty() ? List.of(name) : List.of());
  }
}
