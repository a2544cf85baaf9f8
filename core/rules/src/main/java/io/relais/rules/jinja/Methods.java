package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.IntUnaryOperator;

/// The functions that a template can call, and the methods of its values.
final class Methods {
  private Methods() {}

  static Object function(String name, Arguments args) {
    return switch (name) {
      case "float", "int", "bool", "iif", "is_number", "as_timestamp", "as_datetime", "as_local" ->
          Filters.named(name).apply(args.get(0), args.rest());
      case "min", "max" ->
          Filters.named(name).apply(args.listed().size() == 1 ? args.get(0) : args.listed(), args);
      case "now", "utcnow" -> Dates.at(args.scope().nowMillis);
      case "timedelta" -> Dates.duration(args);
      case "namespace" -> new Python.Namespace(args.named());
      case "range" -> range(args);
      default -> throw TemplateException.unknown("the function " + name);
    };
  }

  private static List<Long> range(Arguments args) {
    boolean hasStart = args.listed().size() > 1;
    long end = Python.integer(args.get(hasStart ? 1 : 0));
    long step = args.integer(2, "", 1);
    List<Long> all = new ArrayList<>();
    for (long i = hasStart ? Python.integer(args.get(0)) : 0;
        step < 0 ? i > end : i < end;
        i += step) {
      args.scope().spend(Scope.STEP);
      all.add(i);
    }
    return all;
  }

  static Filters.Filter named(String name) {
    return switch (name) {
      case "get" ->
          (value, args) -> {
            Object found = Python.item(map(value), args.get(0), args.scope());
            return found instanceof Python.Undefined ? args.get(1, "", Python.NONE) : found;
          };
      case "keys" -> members((key, unused) -> key);
      case "values" -> members((unused, value) -> value);
      case "items" -> members(List::of);
      case "lower" -> ofText((text, unused) -> recased(text, Character::toLowerCase));
      case "upper" -> ofText((text, unused) -> recased(text, Character::toUpperCase));
      case "capitalize" -> ofText((text, unused) -> capitalized(text));
      case "strip", "lstrip", "rstrip" -> ofText((text, args) -> stripped(text, name, args));
      case "startswith" ->
          ofText((text, args) -> text.startsWith(string(args.get(0), args.scope())));
      case "endswith" -> ofText((text, args) -> text.endsWith(string(args.get(0), args.scope())));
      case "split" ->
          ofText(
              (text, args) ->
                  split(
                      text,
                      args.get(0, "sep", Python.NONE),
                      args.integer(1, "maxsplit", -1),
                      args));
      case "replace" ->
          ofText(
              (text, args) ->
                  Filters.joined(
                      split(text, args.text(0), args.integer(2, "count", -1), args),
                      args.text(1),
                      args));
      case "join" ->
          ofText(
              (text, args) ->
                  Filters.joined(Python.elements(args.get(0), args.scope()), text, args));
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
    return (value, args) ->
        Python.elements(map(value), args.scope()).stream()
            .map(key -> result.apply(key, Python.item(value, key, args.scope())))
            .toList();
  }

  static String string(Object value, Scope scope) {
    if (value instanceof String) {
      return Printer.text(value, scope);
    }
    throw Python.typeMismatch(value, "a string");
  }

  private static Filters.Filter ofText(BiFunction<String, Arguments, Object> result) {
    return (value, args) -> result.apply(string(value, args.scope()), args);
  }

  /// Changes the case of each code point separately, because the case conversions of `String` take
  /// quadratic time for some letters.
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

  private static String stripped(String text, String method, Arguments args) {
    String letters = string(args.get(0, "chars", " \t\r\n"), args.scope());
    args.scope().spendSearch(text, letters);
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

  /// @param maxSplits the maximum number of splits, or a negative number for no limit
  private static List<Object> split(String text, Object separator, int maxSplits, Arguments args) {
    int limit = maxSplits < 0 ? -1 : maxSplits + 1;
    if (separator instanceof Python.None) {
      return Python.elements(
          text.isBlank() ? List.of() : List.of(text.strip().split("\\s++", limit)), args.scope());
    }
    String delimiter = string(separator, args.scope());
    require(!delimiter.isEmpty(), "searches for an empty string");
    args.scope().spendSearch(text, delimiter);
    List<Object> parts = new ArrayList<>();
    int start = 0;
    for (int end = text.indexOf(delimiter);
        end >= 0 && parts.size() != maxSplits;
        end = text.indexOf(delimiter, start)) {
      args.scope().spend(Scope.STEP);
      parts.add(text.substring(start, end));
      start = end + delimiter.length();
    }
    parts.add(text.substring(start));
    return parts;
  }
}
