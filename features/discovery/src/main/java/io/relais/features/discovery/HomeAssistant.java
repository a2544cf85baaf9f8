package io.relais.features.discovery;

import io.relais.telemetry.rule.Texts;
import io.relais.telemetry.rule.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the discovery messages of Home Assistant, for one entity or a whole device.
final class HomeAssistant {
  private static final Set<String> BINARY =
      Set.of("binary_sensor", "switch", "light", "fan", "siren", "humidifier");
  private static final Set<String> WITHOUT_VALUE =
      Set.of(
          "update",
          "event",
          "button",
          "scene",
          "device_automation",
          "tag",
          "camera",
          "image",
          "notify",
          "infrared");

  /// Templates that choose between two payloads.
  private static final List<Pattern> CHOICES =
      List.of(
          Pattern.compile("\\{% if (?<value>\\S++) %}(?<yes>\\w++)\\{% else %}\\w++\\{% endif %}"),
          Pattern.compile(
              "\\{\\{ ?['\"](?<yes>\\w++)['\"] if (?<value>\\S++) else ['\"]\\w++['\"] ?}}"));

  private final String platform;
  private final Config config;

  private HomeAssistant(String platform, Config config) {
    this.platform = platform;
    this.config = config;
  }

  /// @param levels of the topic after the prefix
  /// @throws IllegalArgumentException with what is wrong
  static List<Announced> read(String topic, List<String> levels, String payload) {
    Config.require(
        levels.stream().allMatch(one -> one.matches("[\\w-]+")),
        "Home Assistant allows only a to z, digits, _ and - in the levels of this topic");
    Config config = Config.of(payload);
    if (config.get("migrate_discovery") != null) {
      return List.of();
    }
    if (!levels.getFirst().equals("device")) {
      return List.of(
          new HomeAssistant(levels.getFirst(), config).part(topic, levels.get(levels.size() - 2)));
    }
    Config.require(
        config.get("device") != null && config.get("components") != null,
        "It needs device and components");
    List<Announced> parts = new ArrayList<>();
    config
        .members("components")
        .forEach(
            (key, one) -> {
              Config.require(
                  one.get("platform") != null,
                  "The component '" + Entity.label(key) + "' has no platform");
              // The platform alone removes a component.
              if (Trees.members(one.tree()).size() > 1 && parts.size() < Announced.ENTITIES_MAX) {
                parts.add(
                    new HomeAssistant(one.text("platform"), new Config(one.tree(), config))
                        .part(topic, key));
              }
            });
    return parts;
  }

  private Announced part(String topic, String objectId) {
    var device = new Config(config.get("device"), null);
    String id =
        device.text("identifiers").isEmpty() || device.list("identifiers").isEmpty()
            ? device.list("connections").stream().map(one -> one.text("1")).findFirst().orElse("")
            : String.valueOf(device.list("identifiers").getFirst().tree());
    Config.require(
        device.tree() == null || !id.isEmpty(), "Its device needs identifiers or connections");
    Config.require(
        !platform.endsWith("sensor") || config.get("state_topic") != null,
        "A sensor needs a state_topic");
    String kind =
        config
            .text("device_class", platform.endsWith("sensor") ? objectId : platform)
            .replace('_', ' ');
    String name = config.text("name").isBlank() ? Entity.capitalized(kind) : config.text("name");
    return new Announced(
        "ha:" + Texts.name(Texts.cut(id.isEmpty() ? topic : id, LastMessages.TOPIC_CHARS_MAX)),
        id.isEmpty() ? name : device.text("name"),
        device.text("manufacturer") + " " + device.text("model"),
        List.of(topic),
        entities(name),
        availability());
  }

  private List<Entity> entities(String name) {
    String degrees = "°" + config.text("temperature_unit");
    return Stream.of(
            config.text("state_topic").isEmpty() || WITHOUT_VALUE.contains(platform)
                ? null
                : state(name),
            further("current_temperature", "Temperature", degrees, "temperature"),
            further("temperature_state", "Target temperature", degrees, ""),
            further("mode_state", "Mode", "", ""),
            further("position", "Position", "%", ""))
        .filter(Objects::nonNull)
        .toList();
  }

  private Entity state(String name) {
    boolean isJson = config.text("schema").equals("json") || platform.equals("vacuum");
    String template =
        config.text(
            "value_template",
            config.text(
                "state_value_template",
                config.text("state_template", isJson ? "{{value_json.state}}" : "")));
    List<String> offAndOn = List.of();
    if (platform.equals("lock")) {
      offAndOn =
          List.of(config.text("state_locked", "LOCKED"), config.text("state_unlocked", "UNLOCKED"));
    } else if (BINARY.contains(platform)) {
      offAndOn =
          List.of(
              config.text("state_off", config.text("payload_off", "OFF")),
              config.text("state_on", config.text("payload_on", "ON")));
      for (Pattern pattern : CHOICES) {
        Matcher choice = pattern.matcher(template);
        if (choice.matches()) {
          template = "{{" + choice.group("value") + "}}";
          offAndOn =
              choice.group("yes").equalsIgnoreCase(offAndOn.getLast())
                  ? List.of("false", "true")
                  : List.of("true", "false");
        }
      }
    }
    String seconds = config.text("expire_after");
    return new Entity(
        name,
        config.text("unit_of_measurement"),
        platform.equals("lock") ? platform : config.text("device_class"),
        category(),
        offAndOn,
        List.of(source(config.text("state_topic"), template)),
        seconds.matches("\\d{1,9}") ? 1_000 * Long.parseLong(seconds) : 0);
  }

  private @Nullable Entity further(String key, String name, String unit, String deviceClass) {
    return config.text(key + "_topic").isEmpty()
        ? null
        : new Entity(
            name,
            unit,
            deviceClass,
            category(),
            List.of(),
            List.of(
                source(
                    config.text(key + "_topic"),
                    config.text(
                        key + "_template",
                        key.equals("position") ? "" : config.text("value_template")))),
            0);
  }

  private Entity.Category category() {
    String said = config.text("entity_category");
    if (said.equals("config")
        || platform.matches("number|select|text")
        || config.text("name").equalsIgnoreCase("child lock")) {
      return Entity.Category.SETTING;
    }
    return said.equals("diagnostic")
            || config.text("enabled_by_default").equals("false")
            || config.text("device_class").matches("battery|signal_strength")
        ? Entity.Category.DIAGNOSTIC
        : Entity.Category.MAIN;
  }

  private List<List<Announced.Signal>> availability() {
    List<Announced.Signal> signals =
        config.text("availability_topic").isEmpty()
            ? config.list("availability").stream()
                .limit(Announced.SIGNALS_MAX)
                .map(one -> signal(one, "topic", "value_template"))
                .toList()
            : List.of(signal(config, "availability_topic", "availability_template"));
    return config.text("availability_mode").equals("any")
        ? signals.stream().map(List::of).toList()
        : List.of(signals);
  }

  private Announced.Signal signal(Config of, String topicKey, String templateKey) {
    return new Announced.Signal(
        source(of.text(topicKey), of.text(templateKey)),
        List.of(of.text("payload_available", "online")),
        List.of(of.text("payload_not_available", "offline")));
  }

  private ValueSource source(String topic, String template) {
    String base = config.text("~", "~");
    return ValueSource.of(
        topic.startsWith("~")
            ? base + topic.substring(1)
            : topic.endsWith("~") ? topic.substring(0, topic.length() - 1) + base : topic,
        template);
  }
}
