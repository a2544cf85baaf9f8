package io.relais.features.discovery;

import static io.relais.telemetry.jinja.Template.quoted;

import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.protocol.Topics;
import io.relais.telemetry.jinja.Template;
import io.relais.telemetry.jinja.TemplateException;
import io.relais.telemetry.rule.TemplateInput;
import io.relais.telemetry.rule.Unreadable;
import java.util.Map;

/// An MQTT message that Relais publishes to make a device perform an action, such as switching on.
/// One action can need several messages.
///
/// @param template renders the payload from the variable `level`, which is a percentage
record DeviceCommand(Action action, String topic, String template, int qos, boolean retain) {
  DeviceCommand {
    Config.require(
        topic.length() <= LastMessages.TOPIC_CHARS_MAX,
        "A command topic has more than 512 characters");
  }

  /// Returns a template that always renders the given payload.
  static String fixed(String payload) {
    return "{{ " + quoted(payload) + " }}";
  }

  DeviceControl.Sent sent(int level, long nowMillis) throws Unreadable {
    if (Topics.problemWithName(topic) != null
        || topic.startsWith("$")
        || !Topics.isPortable(topic)) {
      throw new Unreadable(
          Unreadable.Reason.INVALID_TOPIC,
          "The command topic must not begin with $, or contain +, # or control characters.");
    }
    try {
      return new DeviceControl.Sent(
          action,
          topic,
          new TemplateInput(Map.of("level", level), nowMillis)
              .renderStrictly(new Template(template)),
          qos,
          retain);
    } catch (TemplateException e) {
      throw new Unreadable(
          Unreadable.Reason.EXPRESSION, "The command template " + e.getMessage() + ".");
    }
  }
}
