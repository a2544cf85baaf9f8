package io.relais.rules.rule;

import io.relais.rules.jinja.Template;
import io.relais.rules.jinja.TemplateException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The variables that Jinja templates get for one message. Data rules and the dashboard's device
/// pages both use this class, so that they show the same values. Immutable.
public record TemplateInput(Map<String, ?> variables, long millis) {
  /// Creates the input for a payload. As in Home Assistant, the payload is available as `value`,
  /// and also as `value_json` if it is JSON.
  public static TemplateInput of(byte[] bytes, long millis) throws Unreadable {
    String payload = TextPayload.text(bytes);
    Map<String, @Nullable Object> variables = new HashMap<>();
    variables.put("value", payload);
    if (!payload.isEmpty() && "{[\"-0123456789tfn".indexOf(payload.charAt(0)) >= 0) {
      try {
        variables.put("value_json", JsonPayload.read(payload, false));
      } catch (Unreadable e) {
        return new TemplateInput(variables, millis); // the payload is plain text
      }
    }
    return new TemplateInput(variables, millis);
  }

  /// @return the output, or an empty string if the message lacks a value that the template uses
  public String render(Template template) throws Unreadable {
    try {
      return renderStrictly(template);
    } catch (TemplateException e) {
      if (e.lacksValue()) {
        return "";
      }
      throw new Unreadable(Unreadable.Reason.EXPRESSION, "The template " + e.getMessage() + ".");
    }
  }

  /// Like [#render], but a missing value is an error too.
  ///
  /// @throws TemplateException if rendering fails, or a value is missing
  public String renderStrictly(Template template) {
    return template.render(variables, millis, TemplateInput::json);
  }

  private static @Nullable Object json(String text) {
    try {
      return JsonPayload.read(text, false);
    } catch (Unreadable e) {
      throw new IllegalArgumentException(e);
    }
  }
}
