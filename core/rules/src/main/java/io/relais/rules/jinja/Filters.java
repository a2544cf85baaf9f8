package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The Jinja filters (`x | round`) and tests (`x is number`) that templates can use. Where Home
/// Assistant overrides a Jinja filter or test, this class follows Home Assistant. No filter or test
/// takes a regular expression, because the running time of Java's regular expressions cannot be
/// bounded.
final class Filters {
  private static final Pattern WORD = Pattern.compile("[^-\\s({\\[<]++");

  interface Filter {
    Object apply(Object value, Arguments args);
  }

  private Filters() {}

  static Filter named(String name) {
    return switch (name) {
      case "is_defined" -> (value, unused) -> Python.defined(value);
      case "default", "d" ->
          (value, args) ->
              value instanceof Python.Undefined
                      || (Python.isTrue(args.get(1, "boolean", false)) && !Python.isTrue(value))
                  ? args.get(0, "default_value", "")
                  : value;
      case "iif" ->
          (value, args) -> {
            Object plain =
                Python.isTrue(value)
                    ? args.get(0, "if_true", true)
                    : args.get(1, "if_false", false);
            return value instanceof Python.None ? args.get(2, "if_none", plain) : plain;
          };
      case "float" -> (value, args) -> args.orDefault(Numbers.decimal(value), 0, value, "a number");
      case "int" ->
          (value, args) ->
              args.orDefault(
                  Numbers.integer(value, args.integer(1, "base", 10)), 0, value, "a number");
      case "bool" ->
          (value, args) -> args.orDefault(Numbers.flag(value), 0, value, "true or false");
      case "round" ->
          (value, args) ->
              args.orDefault(
                  Numbers.rounded(
                      value,
                      args.integer(0, "precision", 0),
                      args.textOf(args.get(1, "method", ""))),
                  2,
                  value,
                  "a number");
      case "is_number" -> (value, unused) -> Numbers.finite(value) != null;
      case "abs" ->
          (value, unused) ->
              Python.number(value) instanceof Long whole
                  ? (Object) Math.absExact(whole)
                  : (Object) Math.abs(Python.number(value).doubleValue());
      case "multiply" -> arithmetic("*");
      case "add" -> arithmetic("+");
      case "bitwise_and" -> (value, args) -> Python.integer(value) & Python.integer(args.get(0));
      case "bitwise_or" -> (value, args) -> Python.integer(value) | Python.integer(args.get(0));
      case "as_datetime", "as_local" -> time(0, (time, unused) -> time);
      case "as_timestamp" -> time(0, (time, unused) -> Dates.seconds(time));
      case "timestamp_local", "timestamp_utc" -> time(0, (time, unused) -> Dates.iso(time));
      case "timestamp_custom" ->
          time(
              2,
              (time, args) ->
                  Dates.formatted(
                      time,
                      args.textOf(args.get(0, "date_format", "%Y-%m-%d %H:%M:%S")),
                      args.scope()));
      case "string" -> (value, args) -> args.textOf(value);
      case "lower", "upper", "capitalize", "replace", "trim" ->
          (value, args) ->
              Methods.named(name.equals("trim") ? "strip" : name).apply(args.textOf(value), args);
      case "title" ->
          (value, args) ->
              WORD.matcher(args.textOf(value))
                  .replaceAll(word -> Matcher.quoteReplacement(Methods.capitalized(word.group())));
      case "truncate" -> Filters::truncated;
      case "format" ->
          (value, args) -> Printer.percent(args.textOf(value), args.listed(), args.scope());
      case "tojson" ->
          (value, args) -> Printer.literal(value, Printer.Style.TOJSON, args.scope(), 0);
      case "to_json" ->
          (value, args) -> Printer.literal(value, Printer.Style.TO_JSON, args.scope(), 0);
      case "from_json" -> Filters::fromJson;
      case "length", "count" -> (value, args) -> (long) Python.length(value, args.scope());
      case "list" -> list((all, unused) -> all);
      case "first" -> list((all, args) -> Python.item(all, 0L, args.scope()));
      case "last" -> list((all, args) -> Python.item(all, -1L, args.scope()));
      case "join" ->
          list(
              (all, args) ->
                  joined(
                      attributes(all, args.find(1, "attribute"), args),
                      args.textOf(args.get(0, "d", "")),
                      args));
      case "sum" ->
          list(
              (all, args) ->
                  attributes(all, args.find(0, "attribute"), args).stream()
                      .reduce(
                          args.get(1, "start", 0L),
                          (sum, element) -> Operators.compute("+", sum, element, args.scope())));
      case "min" -> extreme("<");
      case "max" -> extreme(">");
      case "map" -> list(Filters::mapped);
      case "select", "reject" ->
          list(
              (all, args) ->
                  all.stream()
                      .filter(element -> passes(element, args) == name.equals("select"))
                      .toList());
      case "selectattr", "rejectattr" ->
          list(
              (all, args) ->
                  all.stream()
                      .filter(
                          element ->
                              passes(attribute(element, args.get(0), args), args.rest())
                                  == name.equals("selectattr"))
                      .toList());
      default -> throw TemplateException.unknown("the filter " + name);
    };
  }

  static Filter test(String name) {
    return switch (name) {
      case "defined" -> (value, unused) -> !(value instanceof Python.Undefined);
      case "undefined" -> (value, unused) -> value instanceof Python.Undefined;
      case "none" -> (value, unused) -> value instanceof Python.None;
      case "number" -> (value, unused) -> Python.isNumber(value);
      case "is_number" -> named(name);
      case "integer" -> (value, unused) -> value instanceof Long;
      case "float" -> (value, unused) -> value instanceof Double;
      case "boolean" -> (value, unused) -> value instanceof Boolean;
      case "true", "false" -> (value, unused) -> Boolean.valueOf(name).equals(value);
      case "string" -> (value, unused) -> value instanceof String;
      case "mapping" -> (value, unused) -> value instanceof Map;
      case "list" -> (value, unused) -> value instanceof List;
      case "iterable", "sequence" ->
          (value, unused) -> !(Python.isNumber(value) || value instanceof Python.None);
      case "odd", "even" ->
          (value, unused) -> (Python.integer(value) % 2 == 0) == name.equals("even");
      case "eq", "equalto" -> test("==");
      case "ne" -> test("!=");
      case "lt" -> test("<");
      case "le" -> test("<=");
      case "gt" -> test(">");
      case "ge" -> test(">=");
      case "==", "!=", "<", "<=", ">", ">=", "in" ->
          (value, args) -> Operators.evaluateComparison(name, value, args.get(0), args.scope());
      default -> throw TemplateException.unknown("the test " + name);
    };
  }

  private static Filter arithmetic(String operator) {
    return (value, args) -> {
      Double number = Numbers.decimal(value);
      return args.orDefault(
          number == null ? null : Operators.compute(operator, number, args.get(0), args.scope()),
          1,
          value,
          "a number");
    };
  }

  private static Filter time(
      int defaultPosition, BiFunction<OffsetDateTime, Arguments, Object> result) {
    return (value, args) -> {
      OffsetDateTime time = Dates.of(value, args.scope());
      return args.orDefault(
          time == null ? null : result.apply(time, args), defaultPosition, value, "a time");
    };
  }

  private static Object truncated(Object value, Arguments args) {
    int length = args.integer(0, "length", 255);
    if (Python.length(value, args.scope()) <= (long) length + args.integer(3, "leeway", 5)) {
      return value;
    }
    String end = args.textOf(args.get(2, "end", "..."));
    String start =
        Methods.string(
            Python.slice(value, 0L, (long) length - end.length(), args.scope()), args.scope());
    int space = Python.isTrue(args.get(1, "killwords", false)) ? -1 : start.lastIndexOf(' ');
    return (space < 0 ? start : start.substring(0, space)) + end;
  }

  private static Object fromJson(Object value, Arguments args) {
    String text = Methods.string(value, args.scope());
    args.scope().spend(Scope.STEP * (100L + text.length() / 4));
    try {
      return Python.of(args.scope().json.apply(text));
    } catch (IllegalArgumentException e) {
      return args.orDefault(null, 0, value, "JSON");
    }
  }

  private static Filter list(BiFunction<List<Object>, Arguments, Object> result) {
    return (value, args) -> result.apply(Python.elements(value, args.scope()), args);
  }

  static String joined(List<Object> all, String separator, Arguments args) {
    args.scope().spend((long) all.size() * separator.length());
    return all.stream().map(args::textOf).collect(Collectors.joining(separator));
  }

  private static Filter extreme(String operator) {
    return list(
        (all, args) ->
            all.stream()
                .reduce(
                    (best, element) ->
                        Operators.evaluateComparison(operator, element, best, args.scope())
                            ? element
                            : best)
                .orElse(new Python.Undefined("element")));
  }

  private static Object mapped(List<Object> all, Arguments args) {
    if (args.listed().isEmpty()) {
      return attributes(all, args.find(0, "attribute"), args).stream()
          .map(
              element ->
                  element instanceof Python.Undefined ? args.get(1, "default", element) : element)
          .toList();
    }
    require(!args.text(0).equals("map"), "has a map within a map");
    Filter filter = named(args.text(0));
    return all.stream().map(element -> filter.apply(element, args.rest())).toList();
  }

  private static List<Object> attributes(List<Object> all, @Nullable Object path, Arguments args) {
    return path == null
        ? all
        : all.stream().map(element -> attribute(element, path, args)).toList();
  }

  private static Object attribute(Object of, Object path, Arguments args) {
    Object found = of;
    for (String key : args.textOf(path).split("\\.", Python.DEPTH_MAX)) {
      found =
          Python.item(
              found, key.matches("\\d{1,9}") ? (Object) Long.valueOf(key) : key, args.scope());
    }
    return found;
  }

  private static boolean passes(Object value, Arguments args) {
    return Python.isTrue(
        args.listed().isEmpty() ? value : test(args.text(0)).apply(value, args.rest()));
  }
}
