package io.relais.features.discovery;

import static io.relais.rules.jinja.Template.quoted;

import io.relais.api.DeviceControl.Action;
import io.relais.api.DiscoveredDevice.Availability;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the values of one Home Assistant entity: its state, and attributes such as the
/// brightness.
///
/// Owner: the thread that parses the entity's config.
final class HomeAssistantEntities {
  private final String platform;
  private final Config config;
  private final String id;
  private final String name;
  private final Liveness liveness;
  private final List<DeviceCommand> commands;
  private final List<Entity> all = new ArrayList<>();

  HomeAssistantEntities(String platform, Config config, String id, String name, Liveness liveness) {
    this.platform = platform;
    this.config = config;
    this.id = id;
    this.name = name;
    this.liveness = liveness;
    commands = new HomeAssistantCommands(config).of(platform);
  }

  List<Entity> all() {
    Optional<ValueSource> state = source("state_topic", "value_template");
    Optional<ValueSource> power = source("state_topic", "state_value_template", "value_template");
    switch (platform) {
      case "update",
          "event",
          "device_automation",
          "tag",
          "camera",
          "image",
          "notify",
          "infrared" -> {}
      case "button", "scene" -> addState(Optional.empty());
      case "binary_sensor", "switch" -> addBinary(state);
      case "siren" -> addBinary(power.map(source -> member(source, "state")));
      case "lock" ->
          addState(
              state,
              config.payload("state_locked", "LOCKED"),
              config.payload("state_unlocked", "UNLOCKED"));
      case "light" -> addLight(power);
      case "cover" -> addCover(state, source("position_topic", "position_template"));
      case "valve" ->
          addCover(
              state
                  .filter(unused -> !config.isOn("reports_position"))
                  .map(source -> member(source, "state")),
              state.filter(unused -> config.isOn("reports_position")));
      case "fan" -> {
        addBinary(power);
        addLevel(
            "Speed",
            source("percentage_state_topic", "percentage_value_template")
                .map(
                    source ->
                        percent(
                            source,
                            config.number("speed_range_min", 1) - 1,
                            config.number("speed_range_max", 100))));
      }
      case "humidifier", "climate", "water_heater" -> {
        String degrees = "°" + config.text("temperature_unit");
        addBinary(power);
        addAttribute("current_temperature", "Temperature", degrees, "temperature");
        addAttribute("temperature_state", "Target temperature", degrees, "target");
        addAttribute("current_humidity", "Humidity", "%", "humidity");
        addAttribute("target_humidity_state", "Target humidity", "%", "target");
        addAttribute("mode_state", "Mode", "", "");
        addAttribute("action", "Action", "", "");
      }
      case "vacuum" -> addState(inJson("state"));
      case "lawn_mower" -> addState(source("activity_state_topic", "activity_value_template"));
      case "device_tracker" ->
          addState(
              state.map(
                  source ->
                      source.then(stateDictionary("payload_", "home", "not_home") + ".get(v, v)")));
      default -> addState(state);
    }
    return all;
  }

  private void addLight(Optional<ValueSource> power) {
    Optional<ValueSource> brightness;
    switch (config.text("schema").toLowerCase(Locale.ROOT)) {
      case "json" -> {
        addState(inJson("state"), "OFF", "ON");
        brightness =
            inJson("brightness").filter(unused -> HomeAssistantCommands.isDimmable(config));
      }
      case "template" -> {
        addState(source("state_topic", "state_template"), "off", "on");
        brightness =
            source("state_topic", "brightness_template")
                .filter(unused -> HomeAssistantCommands.isDimmable(config));
      }
      default -> {
        addBinary(power);
        brightness = source("brightness_state_topic", "brightness_value_template");
      }
    }
    addLevel(
        "Brightness",
        brightness.map(
            source ->
                source.then(
                    "min(100, (v | float * 100 / "
                        + config.number("brightness_scale", 255)
                        + ") | round)")));
  }

  private void addCover(Optional<ValueSource> state, Optional<ValueSource> position) {
    Optional<ValueSource> percent =
        position.map(
            source ->
                percent(
                    member(source, "position"),
                    config.number("position_closed", 0),
                    config.number("position_open", 100)));
    addState(
        state
            .map(
                source ->
                    source.then(
                        stateDictionary("state_", "stopped", "open", "closed", "opening", "closing")
                            + ".get(v, '')"))
            .or(() -> percent.map(source -> source.then("'closed' if v == '0' else 'open'"))));
    addLevel("Position", percent);
  }

  /// Returns a Jinja dictionary that maps the payload of each given state to the name of that
  /// state.
  private String stateDictionary(String prefix, String... states) {
    return Stream.of(states)
        .map(state -> quoted(config.payload(prefix + state, state)) + ": " + quoted(state))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  /// Extracts `key` if the value is a JSON object. Some values are sent either bare or inside an
  /// object.
  private static ValueSource member(ValueSource source, String key) {
    return source.then("(v | from_json)." + key + " if v.startswith('{') else v");
  }

  private static ValueSource percent(ValueSource source, long none, long full) {
    return source.then(
        "max(0, min(100, ((v | float - %s) * 100 // %s) | int))".formatted(none, full - none));
  }

  private Optional<ValueSource> inJson(String key) {
    return source("state_topic")
        .map(source -> new ValueSource(source.topic(), "{{ value_json." + key + " }}"));
  }

  private Optional<ValueSource> source(String topicKey, String... templateKeys) {
    String template =
        Stream.of(templateKeys)
            .map(config::text)
            .filter(candidate -> !candidate.isEmpty())
            .findFirst()
            .orElse("");
    return Optional.of(config.topic(topicKey))
        .filter(topic -> !topic.isEmpty())
        .map(topic -> whileAvailable(new ValueSource(topic, template)));
  }

  /// Wraps the source's template so that it yields nothing for a message that reports the entity as
  /// unavailable. Such a message arrives if the value and the availability share a topic. Without
  /// the wrapper, a default in the template could turn the message into a false 0.
  private ValueSource whileAvailable(ValueSource source) {
    String template = source.template();
    if (liveness.mode() != Liveness.Mode.ANY
        && (template.contains("else") || template.contains("default"))) {
      for (Liveness.Signal signal : liveness.signals()) {
        for (var meaning : signal.meanings().entrySet()) {
          if (meaning.getValue() == Availability.OFFLINE
              && signal.source().topic().equals(source.topic())) {
            template =
                "{%% set a %%}%s{%% endset %%}{%% if a | trim != %s %%}%s{%% endif %%}"
                    .formatted(signal.source().template(), quoted(meaning.getKey()), template);
          }
        }
      }
    }
    return new ValueSource(source.topic(), template);
  }

  private void addBinary(Optional<ValueSource> source) {
    addState(
        source,
        config.payload("state_off", config.payload("payload_off", "OFF")),
        config.payload("state_on", config.payload("payload_on", "ON")));
  }

  private void addState(Optional<ValueSource> source, String... offAndOn) {
    String deviceClass =
        platform.matches("lock|light|cover|fan|button")
            ? platform
            : config.text("device_class", platform.equals("switch") ? platform : "");
    add(
        new Entity(
            id,
            name,
            offAndOn.length > 0 ? "" : config.text("unit_of_measurement"),
            deviceClass,
            category(),
            List.of(offAndOn),
            source.stream().toList(),
            commands.stream().filter(command -> command.action() != Action.LEVEL).toList(),
            liveness,
            config.text("name").isBlank() ? List.of(name) : List.of(),
            config.text("state_class")));
  }

  private void addLevel(String title, Optional<ValueSource> source) {
    add(
        new Entity(
            id + "/level",
            title,
            "%",
            title.toLowerCase(Locale.ROOT),
            category(),
            List.of(),
            source.stream().toList(),
            commands.stream().filter(command -> command.action() == Action.LEVEL).toList(),
            liveness,
            List.of(title)));
  }

  private void addAttribute(String key, String title, String unit, String deviceClass) {
    add(
        new Entity(
            id + "/" + key,
            title,
            unit,
            deviceClass,
            category(),
            List.of(),
            source(key + "_topic", key + "_template", "value_template").stream().toList(),
            List.of(),
            liveness,
            List.of(title)));
  }

  private void add(Entity entity) {
    if (!entity.sources().isEmpty() || !entity.commands().isEmpty()) {
      all.add(entity);
    }
  }

  private Entity.Category category() {
    String declared = config.text("entity_category");
    if (declared.equals("config")
        || platform.matches("number|select|text")
        || name.equalsIgnoreCase("child lock")) {
      return Entity.Category.SETTING;
    }
    return declared.equals("diagnostic")
            || config.text("enabled_by_default").equalsIgnoreCase("false")
            || config
                .text("device_class")
                .matches("battery|signal_strength|restart|identify|update")
        ? Entity.Category.DIAGNOSTIC
        : Entity.Category.MAIN;
  }
}
