package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;
import static java.util.Objects.requireNonNullElse;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.io.JsonStringEncoder;

/// Formats values as Python does.
final class Printer {
  private static final Pattern PERCENT =
      Pattern.compile("%(?<zero>0?)(?<width>\\d{0,2})(?:\\.(?<digits>\\d{1,2}))?(?<type>.?)");
  private static final Pattern BRACES =
      Pattern.compile(
          "\\{(?<position>\\d?)(?::(?<zero>0?)(?<width>\\d{0,2})(?:\\.(?<digits>\\d{1,2}))?(?<type>[a-zX]))?}");

  /// The output style. `tojson` is Jinja's filter, and `to_json` is Home Assistant's filter.
  enum Style {
    PYTHON,
    TOJSON,
    TO_JSON
  }

  private Printer() {}

  /// Converts a value to a string. Charges the length of the result to the template's work budget
  /// in `scope`, so the caller can make one pass over the string without a further charge.
  static String text(Object value, Scope scope) {
    String text =
        switch (value) {
          case String string -> string;
          case Double number -> decimal(number);
          case Number number -> number.toString();
          case Boolean flag -> flag ? "True" : "False";
          case Python.None unused -> "None";
          case Python.Undefined unused -> "";
          case List<?> unused -> literal(value, Style.PYTHON, scope, 0);
          case Map<?, ?> unused -> literal(value, Style.PYTHON, scope, 0);
          case OffsetDateTime time -> Dates.iso(time).replace('T', ' ');
          case Duration time -> Dates.text(time);
          default -> throw Python.typeMismatch(value, "a string");
        };
    scope.spend(text.length());
    return text;
  }

  private static String decimal(double number) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
    }
    String text = Double.toString(number);
    int mark = text.indexOf('E');
    if (mark < 0) {
      return text;
    }
    int exponent = Integer.parseInt(text.substring(mark + 1));
    if (exponent < -4 || exponent >= 16) {
      return String.format(
          Locale.ROOT,
          "%se%+03d",
          new BigDecimal(text.substring(0, mark)).stripTrailingZeros(),
          exponent);
    }
    BigDecimal plain = new BigDecimal(text).stripTrailingZeros();
    return plain.toPlainString() + (plain.scale() > 0 ? "" : ".0");
  }

  static String literal(Object value, Style style, Scope scope, int depth) {
    require(depth < Python.DEPTH_MAX, "outputs a value that is nested too deeply");
    scope.spend(Scope.STEP);
    boolean isJson = style != Style.PYTHON;
    String space = style == Style.TO_JSON ? "" : " ";
    List<String> parts = new ArrayList<>();
    String written =
        switch (Python.defined(value)) {
          case String text -> quoted(text(text, scope), isJson);
          case Boolean flag when isJson -> flag.toString();
          case Python.None unused when isJson -> "null";
          case List<?> list -> {
            list.forEach(
                element -> parts.add(literal(Python.of(element), style, scope, depth + 1)));
            yield "[" + String.join("," + space, parts) + "]";
          }
          case Map<?, ?> map -> {
            map.forEach(
                (key, entryValue) ->
                    parts.add(
                        literal(isJson ? text(key, scope) : key, style, scope, depth + 1)
                            + ":"
                            + space
                            + literal(Python.of(entryValue), style, scope, depth + 1)));
            if (style == Style.TOJSON) {
              Collections.sort(parts);
            }
            yield "{" + String.join("," + space, parts) + "}";
          }
          default -> text(value, scope);
        };
    return text(written, scope);
  }

  private static String quoted(String text, boolean isJson) {
    if (!isJson && !text.contains("'")) {
      return Template.quoted(text);
    }
    var out = new StringBuilder("\"");
    JsonStringEncoder.getInstance().quoteAsString(text, out);
    return out.append('"').toString();
  }

  /// Implements Python's `%` formatting, as in `'%.1f' % value`.
  static String percent(String format, List<Object> values, Scope scope) {
    Iterator<Object> next = values.iterator();
    String text =
        PERCENT
            .matcher(text(format, scope))
            .replaceAll(
                placeholder ->
                    placeholder.group().equals("%%") ? "%" : formatted(placeholder, next, scope));
    require(!next.hasNext(), "has too many values for its format string");
    return text;
  }

  /// Implements Python's `str.format`, as in `'{:.1f}'.format(value)`.
  static String braces(String format, Arguments values) {
    if (BRACES.matcher(format).replaceAll("").contains("{")) {
      throw TemplateException.unknown("a type of format placeholder");
    }
    Iterator<Object> next = values.listed().iterator();
    return BRACES
        .matcher(format)
        .replaceAll(
            placeholder ->
                formatted(
                    placeholder,
                    placeholder.group("position").isEmpty()
                        ? next
                        : List.of(values.get(Integer.parseInt(placeholder.group("position"))))
                            .iterator(),
                    values.scope()));
  }

  private static String formatted(MatchResult placeholder, Iterator<Object> values, Scope scope) {
    require(values.hasNext(), "has too few values for its format string");
    Object value = values.next();
    String type = requireNonNullElse(placeholder.group("type"), "s");
    String text =
        switch (placeholder.group("digits") == null ? type : "." + type) {
          case "s" -> text(value, scope);
          case "d", "i" -> Long.toString(exact(value).toBigInteger().longValueExact());
          case "x" -> Long.toString(Python.integer(value), 16);
          case "X" -> Long.toString(Python.integer(value), 16).toUpperCase(Locale.ROOT);
          case "b" -> Long.toString(Python.integer(value), 2);
          case "f", ".f" ->
              (exact(value).signum() < 0 ? "-" : "")
                  + exact(value)
                      .abs()
                      .setScale(
                          Integer.parseInt(requireNonNullElse(placeholder.group("digits"), "6")),
                          RoundingMode.HALF_EVEN)
                      .toPlainString();
          default -> throw TemplateException.unknown("the format " + placeholder.group());
        };
    int missing =
        Math.max(
            0,
            Integer.parseInt("0" + requireNonNullElse(placeholder.group("width"), ""))
                - text.length());
    return Matcher.quoteReplacement(
        text(
            "0".equals(placeholder.group("zero"))
                ? text.replaceFirst("^-?", (text.startsWith("-") ? "-" : "") + "0".repeat(missing))
                : " ".repeat(missing) + text,
            scope));
  }

  private static BigDecimal exact(Object value) {
    Number number = Python.number(value);
    require(Double.isFinite(number.doubleValue()), "formats a number that is not finite");
    return number instanceof Long whole
        ? BigDecimal.valueOf(whole)
        : new BigDecimal(number.doubleValue());
  }
}
