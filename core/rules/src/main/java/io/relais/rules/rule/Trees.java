package io.relais.rules.rule;

import io.relais.rules.rule.Unreadable.Reason;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Utilities for decoded payloads. A decoded payload of any format is a tree of maps with string
/// keys, lists, strings, booleans, numbers and null. A tree must not be modified.
public final class Trees {
  public static final int DEPTH_MAX = 100;
  private static final int VALUES_MAX = 100_000;
  private static final JsonFactory JSON = new JsonFactory();

  /// Limits the number and nesting depth of the values in one payload.
  ///
  /// Owner: the thread that reads the payload.
  public static final class Budget {
    private int values;

    public void count(int depth) throws Unreadable {
      if (++values > VALUES_MAX) {
        throw new Unreadable(Reason.TOO_LARGE, "The payload has more than 100,000 values.");
      }
      if (depth > DEPTH_MAX) {
        throw new Unreadable(Reason.TOO_LARGE, "The payload is nested too deeply.");
      }
    }
  }

  private static final Pattern POSITION = Pattern.compile("\\d{1,9}");

  private Trees() {}

  public static boolean isContainer(@Nullable Object value) {
    return value instanceof Map || value instanceof List;
  }

  /// Returns the members of an object, or the elements of an array keyed by their positions.
  public static Map<?, ?> members(@Nullable Object value) {
    if (value instanceof List<?> list) {
      Map<String, @Nullable Object> byPosition = new LinkedHashMap<>();
      list.forEach(element -> byPosition.put(Integer.toString(byPosition.size()), element));
      return byPosition;
    }
    return value instanceof Map<?, ?> map ? map : Map.of();
  }

  public static String join(String path, String key) {
    return path.isEmpty() ? key : key.isEmpty() ? path : path + "." + key;
  }

  /// Returns the value at a path, or null if there is none.
  ///
  /// @param path a path like `a.b.0`. A key may itself contain dots
  public static @Nullable Object at(@Nullable Object tree, @Nullable String path) {
    if (path == null || !isContainer(tree)) {
      return null;
    }
    Object found = member(tree, path);
    for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
      found = at(member(tree, path.substring(0, dot)), path.substring(dot + 1));
    }
    return found;
  }

  private static @Nullable Object member(@Nullable Object tree, String key) {
    if (tree instanceof List<?> list) {
      int position = POSITION.matcher(key).matches() ? Integer.parseInt(key) : list.size();
      return position < list.size() ? list.get(position) : null;
    }
    return members(tree).get(key);
  }

  /// Returns the value at a path as a string, or null if there is no value, or if it is an object
  /// or array.
  public static @Nullable String textAt(@Nullable Object tree, @Nullable String path) {
    Object value = at(tree, path);
    return value == null || isContainer(value) ? null : text(value);
  }

  /// Returns a string unchanged, and formats any other value as JSON.
  public static String text(Object value) {
    return switch (value) {
      case Double number
          when Math.abs(number) < 1e15 && (Math.abs(number) >= 1e-6 || number == 0) ->
          BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
      case BigDecimal number when number.scale() > 0 && number.scale() < 400 ->
          number.toPlainString();
      default -> isContainer(value) ? json(value) : value.toString();
    };
  }

  /// Formats a tree as JSON. Numbers that are not finite become null.
  public static String json(@Nullable Object tree) {
    var out = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), out)) {
      write(tree, json);
    }
    return out.toString();
  }

  private static void write(@Nullable Object value, JsonGenerator json) {
    switch (value) {
      case null -> json.writeNull();
      case Map<?, ?> map -> {
        json.writeStartObject();
        map.forEach((key, member) -> write(member, json.writeName(key.toString())));
        json.writeEndObject();
      }
      case List<?> list -> {
        json.writeStartArray();
        list.forEach(element -> write(element, json));
        json.writeEndArray();
      }
      case Double number when !Double.isFinite(number) -> json.writeNull();
      case Number number -> json.writeNumber(text(number));
      case Boolean flag -> json.writeBoolean(flag);
      default -> json.writeString(value.toString());
    }
  }
}
