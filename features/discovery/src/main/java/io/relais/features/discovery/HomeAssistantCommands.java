package io.relais.features.discovery;

import static io.relais.rules.jinja.Template.quoted;

import io.relais.api.DeviceControl.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Builds the commands that Home Assistant would publish for a switch, button, light or cover.
///
/// Owner: the thread that parses the config.
final class HomeAssistantCommands {
  private static final String TOPIC = "command_topic";

  private final Config config;
  private final List<DeviceCommand> all = new ArrayList<>();

  HomeAssistantCommands(Config config) {
    this.config = config;
  }

  List<DeviceCommand> of(String platform) {
    switch (platform) {
      case "switch", "fan", "humidifier" -> {
        add(
            Action.ON,
            TOPIC,
            applyTemplate("command_template", quoted(config.payload("payload_on", "ON"))));
        add(
            Action.OFF,
            TOPIC,
            applyTemplate("command_template", quoted(config.payload("payload_off", "OFF"))));
      }
      case "button" ->
          add(
              Action.PRESS,
              TOPIC,
              applyTemplate("command_template", quoted(config.payload("payload_press", "PRESS"))));
      case "scene" -> addPayload(Action.PRESS, "payload_on", "ON");
      case "light" -> addLight();
      case "cover" -> addCover();
      default -> {}
    }
    return all;
  }

  /// Whether a light with the `json` or `template` schema is dimmable.
  static boolean isDimmable(Config light) {
    return light.isOn("brightness")
        || light.get("brightness_template") != null
        || light.list("supported_color_modes").stream()
            .anyMatch(mode -> !"onoff".equals(mode.tree()));
  }

  private void addLight() {
    String brightness =
        "max(1, (level * " + config.number("brightness_scale", 255) + " / 100) | round)";
    switch (config.text("schema").toLowerCase(Locale.ROOT)) {
      case "json" -> {
        add(Action.ON, TOPIC, "{\"state\":\"ON\"}");
        add(Action.OFF, TOPIC, "{\"state\":\"OFF\"}");
        if (isDimmable(config)) {
          add(Action.LEVEL, TOPIC, "{\"state\":\"ON\",\"brightness\":{{ " + brightness + " }}}");
        }
      }
      case "template" -> {
        Config.require(
            config.get(TOPIC) == null
                || (config.get("command_on_template") != null
                    && config.get("command_off_template") != null),
            "This light needs command_on_template and command_off_template");
        String on = set("state", "true") + config.text("command_on_template");
        add(Action.ON, TOPIC, on);
        add(Action.OFF, TOPIC, set("state", "false") + config.text("command_off_template"));
        if (isDimmable(config)) {
          add(Action.LEVEL, TOPIC, set("brightness", brightness) + on);
        }
      }
      default -> addPlainLight(applyTemplate("brightness_command_template", brightness));
    }
  }

  private void addPlainLight(String brightness) {
    String dimmer = "brightness_command_topic";
    String order = config.get(dimmer) == null ? "" : config.text("on_command_type", "last");
    if (order.equals("brightness")) {
      add(Action.ON, dimmer, set("level", "100") + brightness);
    } else {
      addPayload(Action.ON, "payload_on", "ON");
    }
    addPayload(Action.OFF, "payload_off", "OFF");
    if (order.equals("first")) {
      addPayload(Action.LEVEL, "payload_on", "ON");
    }
    add(Action.LEVEL, dimmer, brightness);
    if (order.equals("last")) {
      addPayload(Action.LEVEL, "payload_on", "ON");
    }
  }

  private void addCover() {
    addPayload(Action.OPEN, "payload_open", "OPEN");
    addPayload(Action.STOP, "payload_stop", "STOP");
    addPayload(Action.CLOSE, "payload_close", "CLOSE");
    add(
        Action.LEVEL,
        "set_position_topic",
        set("position", "level")
            + set("position_open", config.number("position_open", 100))
            + set("position_closed", config.number("position_closed", 0))
            + applyTemplate(
                "set_position_template",
                "(position_closed + level * (position_open - position_closed) / 100) | round"));
  }

  private static String set(String variable, Object expression) {
    return "{% set " + variable + " = " + expression + " %}";
  }

  private String applyTemplate(String templateKey, String value) {
    return set("value", value) + config.text(templateKey, "{{ value }}");
  }

  private void addPayload(Action action, String key, String otherwise) {
    if (!config.isNull(key)) {
      add(action, TOPIC, DeviceCommand.fixed(config.payload(key, otherwise)));
    }
  }

  private void add(Action action, String topicKey, String template) {
    if (!config.topic(topicKey).isEmpty()) {
      all.add(
          new DeviceCommand(
              action,
              config.topic(topicKey),
              template,
              Math.clamp(config.number("qos", 0), 0, 2),
              config.isOn("retain")));
    }
  }
}
