package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.time.DateTimeException;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A Jinja template, with the filters of Home Assistant. A template may come from an untrusted
/// source: it sees only the values that it is given, can call only what [Filters] and [Methods]
/// define, and gives the same result on every node. Immutable.
///
/// Limits: [#CHARS_MAX], and the limits of [Tokens] and [Scope].
public final class Template {
  public static final int CHARS_MAX = 8_192;

  private final StatementParser.Statement body;

  /// @throws TemplateException if the template is invalid, or uses a Jinja feature that is not
  ///   supported
  public Template(String text) {
    require(text.length() <= CHARS_MAX, "has more than 8,192 characters");
    body = new StatementParser(new Tokens(text)).whole();
  }

  /// Renders the template.
  ///
  /// @param variables the variables by name. Their values may be maps, lists, strings, numbers,
  ///   booleans and null
  /// @param nowMillis the time that `now()` returns
  /// @param json parses a string for `from_json`, or throws an `IllegalArgumentException`
  /// @return the output, without leading and trailing whitespace
  /// @throws TemplateException if the template cannot be evaluated with these values, or reaches a
  ///   limit
  public String render(
      Map<String, ?> variables, long nowMillis, Function<String, @Nullable Object> json) {
    var out = new StringBuilder();
    try {
      body.write(new Scope(variables, nowMillis, json), out);
    } catch (ArithmeticException e) {
      throw new TemplateException("divides by 0, or computes an integer beyond 64 bits");
    } catch (DateTimeException e) {
      throw new TemplateException("computes a time that does not exist");
    }
    return out.toString().strip();
  }

  /// Quotes and escapes a string as a template literal.
  public static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
