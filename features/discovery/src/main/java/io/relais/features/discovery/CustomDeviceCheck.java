package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.CustomDevice;
import io.relais.api.CustomDevice.Kind;
import io.relais.broker.control.FieldCheck;
import io.relais.protocol.Topics;
import io.relais.rules.jinja.Template;
import io.relais.rules.jinja.TemplateException;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds all mistakes in a [CustomDevice]. Its required fields can be null, because it comes from
/// JSON.
///
/// Owner: one request.
final class CustomDeviceCheck {
  private static final String KEY = "[A-Za-z0-9_-]{1,64}";
  private static final String KEY_PROBLEM = "must have 1 to 64 letters, digits, _ and -";
  private static final int OPTIONS_MAX = 50;

  private final FieldCheck check = new FieldCheck();
  private final Set<String> ids = new HashSet<>();

  private CustomDeviceCheck() {}

  /// @throws io.relais.runtime.problem.ApiException with the mistakes
  static void require(String key, CustomDevice device) {
    var checker = new CustomDeviceCheck();
    checker.check.require(key.matches(KEY), "key", KEY_PROBLEM);
    checker.device(device);
    checker.check.throwIfAny();
    for (int i = 0; i < device.entities().size(); i++) {
      checker.commands("entities[" + i + "].commandTemplate", device.entities().get(i));
    }
    checker.check.throwIfAny();
  }

  static void requireTopic(@Nullable String topic) {
    var checker = new CustomDeviceCheck();
    checker.topic("topic", topic, true);
    checker.check.throwIfAny();
  }

  /// Whether a device can use a topic.
  static boolean isTopic(String topic) {
    return Rule.isName(topic)
        && Topics.problemWithName(topic) == null
        && Topics.isPortable(topic)
        && !topic.startsWith("$");
  }

  private void device(CustomDevice device) {
    label("name", device.name(), true);
    label("room", device.room(), false);
    check.require(
        requireNonNullElse(device.expireAfterSeconds(), 1) > 0,
        "expireAfterSeconds",
        "must be positive");
    CustomDevice.Availability availability = device.availability();
    if (availability != null) {
      topic("availability.topic", availability.topic(), true);
      payloads(
          "availability.online",
          CustomAnnouncement.online(availability),
          "availability.offline",
          CustomAnnouncement.offline(availability));
    }
    List<CustomDevice.Entity> entities = check.present("entities", device.entities(), List.of());
    if (entities.isEmpty() || entities.size() > DeviceAnnouncement.ENTITIES_MAX) {
      check.none("entities", "must have 1 to 200 values and controls");
      return;
    }
    only(
        "expireAfterSeconds",
        device.expireAfterSeconds(),
        entities.stream()
            .anyMatch(entity -> entity != null && !CustomAnnouncement.isControl(entity.kind())),
        "a device with a value or a binary");
    for (int i = 0; i < entities.size(); i++) {
      CustomDevice.Entity entity = entities.get(i);
      if (entity == null || entity.kind() == null) {
        check.none(
            "entities[" + i + "].kind", "must be value, binary, switch, number, choice or button");
      } else {
        entity("entities[" + i + "].", entity);
      }
    }
  }

  private void entity(String at, CustomDevice.Entity entity) {
    Kind kind = entity.kind();
    boolean isControl = CustomAnnouncement.isControl(kind);
    boolean isBinary = kind == Kind.BINARY || kind == Kind.SWITCH;
    String id = requireNonNullElse(entity.id(), "");
    check.none(at + "id", !id.matches(KEY) ? KEY_PROBLEM : ids.add(id) ? null : "is used twice");
    label(at + "name", entity.name(), true);
    label(at + "unit", entity.unit(), false);
    label(at + "deviceClass", entity.deviceClass(), false);
    topic(at + "topic", entity.topic(), !isControl);
    topic(at + "commandTopic", entity.commandTopic(), isControl);
    template(at + "template", entity.template());
    template(at + "commandTemplate", entity.commandTemplate());
    only(at + "topic", entity.topic(), kind != Kind.BUTTON, "entities that have a state");
    only(at + "template", entity.template(), entity.topic() != null, "an entity with a topic");
    only(
        at + "unit",
        entity.unit(),
        kind == Kind.VALUE || kind == Kind.NUMBER,
        "a value or a number");
    only(at + "commandTopic", entity.commandTopic(), isControl, "a control");
    only(at + "commandTemplate", entity.commandTemplate(), isControl, "a control");
    only(at + "retain", entity.retain(), isControl, "a control");
    only(
        at + "payloadOn",
        entity.payloadOn(),
        isBinary || kind == Kind.BUTTON,
        "a binary, a switch or a button");
    only(at + "payloadOff", entity.payloadOff(), isBinary, "a binary or a switch");
    only(at + "min", entity.min(), kind == Kind.NUMBER, "a number");
    only(at + "max", entity.max(), kind == Kind.NUMBER, "a number");
    only(at + "options", entity.options(), kind == Kind.CHOICE, "a choice");
    if (isBinary) {
      payloads(
          at + "payloadOn",
          CustomAnnouncement.on(entity),
          at + "payloadOff",
          CustomAnnouncement.off(entity));
    } else if (kind == Kind.BUTTON) {
      payload(at + "payloadOn", CustomAnnouncement.on(entity));
    } else if (kind == Kind.NUMBER) {
      double min = requireNonNullElse(entity.min(), CustomAnnouncement.DEFAULT_MIN);
      double max = requireNonNullElse(entity.max(), CustomAnnouncement.DEFAULT_MAX);
      check.require(
          min < max && min >= -1e15 && max <= 1e15,
          at + "max",
          "must be above min, and both must be between -1e15 and 1e15");
    } else if (kind == Kind.CHOICE) {
      List<String> options = requireNonNullElse(entity.options(), List.of());
      check.require(
          !options.isEmpty()
              && options.size() <= OPTIONS_MAX
              && new HashSet<>(options).size() == options.size(),
          at + "options",
          "must have 1 to 50 different options");
      options.stream().limit(OPTIONS_MAX).forEach(option -> label(at + "options", option, true));
    }
  }

  private void commands(String field, CustomDevice.Entity entity) {
    try {
      for (DeviceCommand command : CustomAnnouncement.commands(entity)) {
        var unused = command.examples(0);
      }
    } catch (Unreadable e) {
      check.none(field, "cannot be used. " + e.getMessage());
    }
  }

  private void only(String field, @Nullable Object value, boolean applies, String owners) {
    check.require(value == null || applies, field, "applies only to " + owners + "; remove it");
  }

  private void label(String field, @Nullable String text, boolean isRequired) {
    check.require(
        text == null ? !isRequired : !text.isBlank() && Entity.label(text).equals(text.strip()),
        field,
        "must be a single line of 1 to 100 characters");
  }

  private void topic(String field, @Nullable String topic, boolean isRequired) {
    check.require(
        topic == null ? !isRequired : isTopic(topic),
        field,
        "must be a topic of up to 200 characters, without + and #, that does not begin with $");
  }

  private void payloads(String field, String payload, String otherField, String other) {
    payload(field, payload);
    payload(otherField, other);
    check.require(
        !payload.equalsIgnoreCase(other),
        otherField,
        "must differ from '" + Entity.label(payload) + "'");
  }

  private void payload(String field, String payload) {
    check.require(
        Rule.isName(payload) && payload.equals(payload.strip()),
        field,
        "must be a single line of 1 to 200 characters, without spaces at its ends");
  }

  private void template(String field, @Nullable String template) {
    try {
      if (template != null) {
        var unused = new Template(template);
      }
    } catch (TemplateException e) {
      check.none(field, e.getMessage());
    }
  }
}
