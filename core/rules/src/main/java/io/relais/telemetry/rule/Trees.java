package io.relais.telemetry.rule;

import io.relais.telemetry.rule.Unreadable.Reason;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Decoded payloads of any format are trees of maps with texts as keys, lists, texts, booleans,
/// numbers and null. Nobody changes a tree.
public final class Trees {
  public static final int DEPTH_MAX = 100;
  private static final int VALUES_MAX = 100_000;
  private static final JsonFactory JSON = new JsonFactory();

  /// Counts the values of one payload.
  ///
  /// Owner: the thread that reads it.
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

  private Trees() {}

  public static boolean isContainer(@Nullable Object value) {
    return value instanceof Map || value instanceof List;
  }

  /// The members of an object, or the elements of an array by their positions.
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

  /// @param path like `a.b.0`. A key can contain dots too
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
      int position = key.matches("\\d{1,9}") ? Integer.parseInt(key) : list.size();
      return position < list.size() ? list.get(position) : null;
    }
    return members(tree).get(key);
  }

  /// A single value as a text; null: there is none at this path.
  public static @Nullable String textAt(@Nullable Object tree, @Nullable String path) {
    Object value = at(tree, path);
    return value == null || isContainer(value) ? null : text(value);
  }

  /// A text as it is, and everything else as JSON.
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

  /// Numbers that are not finite become null.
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
