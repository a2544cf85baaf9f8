package io.relais.features.discovery;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Parses Home Assistant discovery messages, each of which describes one entity or a whole device.
final class HomeAssistant {
  private final String platform;
  private final Config config;

  private HomeAssistant(String platform, Config config) {
    this.platform = platform;
    this.config = config;
  }

  /// @param levels the topic levels after the discovery prefix
  /// @throws IllegalArgumentException if the message is invalid, with the reason
  static List<DeviceAnnouncement> read(String topic, List<String> levels, String payload) {
    Config.require(
        levels.stream().allMatch(level -> level.matches("[\\w-]+")),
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
        "The message needs device and components");
    List<DeviceAnnouncement> parts = new ArrayList<>();
    config
        .members("components")
        .forEach(
            (key, component) -> {
              Config.require(
                  component.get("platform") != null,
                  "The component '" + Entity.label(key) + "' has no platform");
              // Skip a component whose only key is `platform`, because that is how Home Assistant
              // discovery removes a component.
              if (Trees.members(component.tree()).size() > 1
                  && parts.size() <= DeviceAnnouncement.ENTITIES_MAX) {
                parts.add(
                    new HomeAssistant(
                            component.text("platform"), new Config(component.tree(), config))
                        .part(topic, key));
              }
            });
    return parts;
  }

  private DeviceAnnouncement part(String topic, String objectId) {
    var device = new Config(config.get("device"), null);
    String id =
        device.text("identifiers").isEmpty() || device.list("identifiers").isEmpty()
            ? device.list("connections").stream()
                .map(connection -> connection.text("1"))
                .findFirst()
                .orElse("")
            : String.valueOf(device.list("identifiers").getFirst().tree());
    Config.require(
        device.tree() == null || !id.isEmpty(), "The device needs identifiers or connections");
    Config.require(
        !platform.endsWith("sensor") || config.get("state_topic") != null,
        "A sensor needs a state_topic");
    String kind =
        config
            .text("device_class", platform.endsWith("sensor") ? objectId : platform)
            .replace('_', ' ');
    String name = config.text("name").isBlank() ? Entity.capitalized(kind) : config.text("name");
    String maker = Entity.label(device.text("manufacturer"));
    String model = Entity.label(device.text("model"));
    Liveness liveness = liveness();
    String entityId =
        topic.substring(topic.indexOf('/') + 1, topic.lastIndexOf('/'))
            + (config.shared() == null ? "" : "/" + Entity.label(objectId));
    return new DeviceAnnouncement(
        "ha:" + Texts.name(Texts.cut(id.isEmpty() ? topic : id, LastMessages.TOPIC_CHARS_MAX)),
        Entity.label(id.isEmpty() ? name : device.text("name")),
        model.toLowerCase(Locale.ROOT).startsWith(maker.toLowerCase(Locale.ROOT))
            ? model
            : (maker + " " + model).strip(),
        device.text("suggested_area"),
        List.of(topic),
        new HomeAssistantEntities(platform, config, entityId, name, liveness).all(),
        List.of(liveness),
        List.of(config.topic("command_topic")));
  }

  private Liveness liveness() {
    List<Liveness.Signal> signals =
        config.text("availability_topic").isEmpty()
            ? config.list("availability").stream()
                .limit(Liveness.SIGNALS_MAX + 1)
                .map(entry -> signal(entry, "topic", "value_template"))
                .toList()
            : List.of(signal(config, "availability_topic", "availability_template"));
    Config.require(
        signals.size() <= Liveness.SIGNALS_MAX, "The message has more than 16 availability topics");
    Liveness.Mode mode =
        switch (config.text("availability_mode")) {
          case "all" -> Liveness.Mode.ALL;
          case "any" -> Liveness.Mode.ANY;
          default -> Liveness.Mode.LATEST;
        };
    long millis = platform.endsWith("sensor") ? 1_000 : 0;
    return new Liveness(
        mode,
        signals,
        millis * config.number("expire_after", 0),
        millis * config.number("off_delay", 0));
  }

  private Liveness.Signal signal(Config signalConfig, String topicKey, String templateKey) {
    return Liveness.Signal.of(
        new ValueSource(
            config.expanded(signalConfig.text(topicKey)), signalConfig.text(templateKey)),
        signalConfig.payload("payload_available", "online"),
        signalConfig.payload("payload_not_available", "offline"),
        Availability.OFFLINE);
  }
}
