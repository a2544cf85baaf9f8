package io.relais.telemetry.jinja;

import static io.relais.telemetry.jinja.TemplateException.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.IntUnaryOperator;

/// The functions that a template can call, and the methods of its values.
final class Methods {
  private Methods() {}

  static Object function(String name, Arguments with) {
    return switch (name) {
      case "float", "int", "bool", "iif", "is_number", "as_timestamp", "as_datetime", "as_local" ->
          Filters.named(name).apply(with.get(0), with.rest());
      case "min", "max" ->
          Filters.named(name).apply(with.listed().size() == 1 ? with.get(0) : with.listed(), with);
      case "now", "utcnow" -> Dates.at(with.scope().nowMillis);
      case "timedelta" -> Dates.duration(with);
      case "namespace" -> new Python.Namespace(with.named());
      case "range" -> range(with);
      default -> throw TemplateException.unknown("the function " + name);
    };
  }

  private static List<Long> range(Arguments with) {
    boolean hasStart = with.listed().size() > 1;
    long end = Python.integer(with.get(hasStart ? 1 : 0));
    long step = with.integer(2, "", 1);
    List<Long> all = new ArrayList<>();
    for (long i = hasStart ? Python.integer(with.get(0)) : 0;
        step < 0 ? i > end : i < end;
        i += step) {
      with.scope().spend(Scope.STEP);
      all.add(i);
    }
    return all;
  }

  static Filters.Filter named(String name) {
    return switch (name) {
      case "get" ->
          (value, with) -> {
            Object found = Python.item(map(value), with.get(0), with.scope());
            return found instanceof Python.Undefined ? with.get(1, "", Python.NONE) : found;
          };
      case "keys" -> members((key, unused) -> key);
      case "values" -> members((unused, value) -> value);
      case "items" -> members(List::of);
      case "lower" -> ofText((text, unused) -> recased(text, Character::toLowerCase));
      case "upper" -> ofText((text, unused) -> recased(text, Character::toUpperCase));
      case "capitalize" -> ofText((text, unused) -> capitalized(text));
      case "strip", "lstrip", "rstrip" -> ofText((text, with) -> stripped(text, name, with));
      case "startswith" ->
          ofText((text, with) -> text.startsWith(string(with.get(0), with.scope())));
      case "endswith" -> ofText((text, with) -> text.endsWith(string(with.get(0), with.scope())));
      case "split" ->
          ofText(
              (text, with) ->
                  split(
                      text,
                      with.get(0, "sep", Python.NONE),
                      with.integer(1, "maxsplit", -1),
                      with));
      case "replace" ->
          ofText(
              (text, with) ->
                  Filters.joined(
                      split(text, with.text(0), with.integer(2, "count", -1), with),
                      with.text(1),
                      with));
      case "join" ->
          ofText(
              (text, with) ->
                  Filters.joined(Python.elements(with.get(0), with.scope()), text, with));
      case "format" -> ofText(Printer::braces);
      case "isoformat" -> Filters.named("timestamp_utc");
      case "timestamp" -> Filters.named("as_timestamp");
      case "strftime" -> Filters.named("timestamp_custom");
      default -> throw TemplateException.unknown("the method " + name);
    };
  }

  private static Map<?, ?> map(Object value) {
    if (value instanceof Map<?, ?> map) {
      return map;
    }
    throw Python.typeMismatch(value, "an object");
  }

  private static Filters.Filter members(BinaryOperator<Object> result) {
    return (value, with) ->
        Python.elements(map(value), with.scope()).stream()
            .map(key -> result.apply(key, Python.item(value, key, with.scope())))
            .toList();
  }

  static String string(Object value, Scope scope) {
    if (value instanceof String) {
      return Printer.text(value, scope);
    }
    throw Python.typeMismatch(value, "a string");
  }

  private static Filters.Filter ofText(BiFunction<String, Arguments, Object> result) {
    return (value, with) -> result.apply(string(value, with.scope()), with);
  }

  /// The methods of `String` take quadratic time for some letters.
  private static String recased(String text, IntUnaryOperator letter) {
    int[] letters = text.codePoints().map(letter).toArray();
    return new String(letters, 0, letters.length);
  }

  static String capitalized(String text) {
    return text.isEmpty()
        ? text
        : Character.toUpperCase(text.charAt(0))
            + recased(text.substring(1), Character::toLowerCase);
  }

  private static String stripped(String text, String method, Arguments with) {
    String letters = string(with.get(0, "chars", " \t\r\n"), with.scope());
    with.scope().spendSearch(text, letters);
    int start = 0;
    int end = text.length();
    while (!method.equals("rstrip") && start < end && letters.indexOf(text.charAt(start)) >= 0) {
      start++;
    }
    while (!method.equals("lstrip") && start < end && letters.indexOf(text.charAt(end - 1)) >= 0) {
      end--;
    }
    return text.substring(start, end);
  }

  /// @param most cuts; negative: all
  private static List<Object> split(String text, Object separator, int most, Arguments with) {
    int limit = most < 0 ? -1 : most + 1;
    if (separator instanceof Python.None) {
      return Python.elements(
          text.isBlank() ? List.of() : List.of(text.strip().split("\\s++", limit)), with.scope());
    }
    String sign = string(separator, with.scope());
    require(!sign.isEmpty(), "searches for an empty string");
    with.scope().spendSearch(text, sign);
    List<Object> parts = new ArrayList<>();
    int start = 0;
    for (int end = text.indexOf(sign);
        end >= 0 && parts.size() != most;
        end = text.indexOf(sign, start)) {
      with.scope().spend(Scope.STEP);
      parts.add(text.substring(start, end));
      start = end + sign.length();
    }
    parts.add(text.substring(start));
    return parts;
  }
}
