package io.relais.features.discovery;

import static io.relais.rules.jinja.Template.quoted;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.protocol.Topics;
import io.relais.rules.jinja.Template;
import io.relais.rules.jinja.TemplateException;
import io.relais.rules.rule.JsonPayload;
import io.relais.rules.rule.TemplateInput;
import io.relais.rules.rule.Unreadable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An MQTT message that Relais publishes to make a device perform an action, such as switching on.
/// One action can need several messages.
///
/// @param template renders the payload from the variable `level`, which is a percentage, or from
///   `value` if the command has an input
/// @param input the values that the command accepts. If null, it is left out of the JSON form,
///   whose hash stands for the commands that a user has confirmed
record DeviceCommand(
    Action action,
    String topic,
    String template,
    int qos,
    boolean retain,
    @JsonInclude(JsonInclude.Include.NON_NULL) DeviceControl.@Nullable Input input) {
  private static final int EXAMPLE_LEVEL = 50;
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,16}(\\.\\d{1,15})?");

  DeviceCommand(Action action, String topic, String template, int qos, boolean retain) {
    this(action, topic, template, qos, retain, null);
  }

  DeviceCommand {
    Config.require(
        topic.length() <= LastMessages.TOPIC_CHARS_MAX,
        "A command topic has more than 512 characters");
  }

  /// Returns a template that always renders the given payload.
  static String fixed(String payload) {
    return "{{ " + quoted(payload) + " }}";
  }

  /// Returns the messages that a user must confirm: one for each option, for both limits of a
  /// number, or for a level of 50%.
  List<DeviceControl.Sent> examples(long nowMillis) throws Unreadable {
    if (input == null) {
      return List.of(sent(null, null, nowMillis));
    }
    List<DeviceControl.Sent> all = new ArrayList<>();
    for (String value :
        input.options().isEmpty()
            ? List.of(plain(input.min()), plain(input.max()))
            : input.options()) {
      all.add(sent(null, value, nowMillis));
    }
    return all;
  }

  private static String plain(@Nullable Double number) {
    return BigDecimal.valueOf(requireNonNull(number)).stripTrailingZeros().toPlainString();
  }

  /// @return null if the command accepts the value
  @Nullable String problemWith(@Nullable String value) {
    if (input == null) {
      return value == null ? null : "applies only to a number or a choice; remove it";
    }
    if (!input.options().isEmpty()) {
      return value != null && input.options().contains(value)
          ? null
          : "must be one of " + String.join(", ", input.options());
    }
    double number =
        value != null && NUMBER.matcher(value).matches() ? Double.parseDouble(value) : Double.NaN;
    return number >= requireNonNull(input.min()) && number <= requireNonNull(input.max())
        ? null
        : "must be a number from %s to %s".formatted(plain(input.min()), plain(input.max()));
  }

  /// @param value the value for a command with an input, which [#problemWith] has accepted
  DeviceControl.Sent sent(@Nullable Integer level, @Nullable String value, long nowMillis)
      throws Unreadable {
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
          new TemplateInput(variables(level, value), nowMillis)
              .renderStrictly(new Template(template)),
          qos,
          retain);
    } catch (TemplateException e) {
      throw new Unreadable(
          Unreadable.Reason.EXPRESSION, "The command template " + e.getMessage() + ".");
    }
  }

  private Map<String, ?> variables(@Nullable Integer level, @Nullable String value)
      throws Unreadable {
    if (input == null || value == null) {
      return Map.of("level", requireNonNullElse(level, EXAMPLE_LEVEL));
    }
    return Map.of(
        "value",
        input.options().isEmpty()
            ? requireNonNull(JsonPayload.read(new BigDecimal(value).toPlainString(), false))
            : value);
  }
}
