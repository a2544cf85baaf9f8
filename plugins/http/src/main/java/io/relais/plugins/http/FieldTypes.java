package io.relais.plugins.http;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The InfluxDB types of a measurement's fields, as far as the sink knows them. A value that does
/// not fit its field's type is written to a field with the suffix `_text` or `_number`.
///
/// Owner: the sink's thread. Limits: forgets all types when it has more than [#FIELDS_MAX].
final class FieldTypes {
  private static final int FIELDS_MAX = 2_000;
  private static final List<Pattern> CONFLICTS =
      List.of(
          Pattern.compile(
              "input field \"(.{1,1000}?)\" on measurement \".{0,1000}?\" is type \\w+, already exists as type (\\w+)"),
          Pattern.compile(
              "for column '(.{1,1000}?)', expected iox::column_type::(?:field::)?(\\w+)"));

  private final Map<String, String> types = new HashMap<>();

  /// Assigns a numeric type to each field of unknown type that has a number in these points, even
  /// if a string comes first.
  void expect(List<Point> points) {
    if (types.size() > FIELDS_MAX) {
      types.clear();
    }
    for (Point point : points) {
      for (Field field : point.fields()) {
        if (field.text() == null) {
          types.putIfAbsent(Lines.name(point, field), naturalType(field));
        }
      }
    }
  }

  /// @return whether the error message revealed a field type that was not known
  boolean learn(String error) {
    for (Pattern pattern : CONFLICTS) {
      Matcher conflict = pattern.matcher(error);
      if (conflict.find()) {
        return !conflict.group(2).equals(types.put(conflict.group(1), conflict.group(2)));
      }
    }
    return false;
  }

  /// Returns the field name and the value as they are sent.
  Map.Entry<String, String> fit(String name, Field field) {
    String value = formatValue(field, types.getOrDefault(name, naturalType(field)));
    return value == null
        ? fit(name + (field.text() == null ? "_number" : "_text"), field)
        : Map.entry(name, value);
  }

  private static String naturalType(Field field) {
    if (field.isBoolean()) {
      return "boolean";
    }
    return field.text() != null ? "string" : field.integer() != null ? "integer" : "float";
  }

  /// @return null if the type cannot hold the value
  private static @Nullable String formatValue(Field field, String type) {
    String text = field.text();
    if (text != null) {
      // Encode newlines, because some servers split the lines before they parse quotes.
      return type.equals("string")
          ? '"' + text.replace("\n", "%0A").replace("\\", "\\\\").replace("\"", "\\\"") + '"'
          : null;
    }
    long whole = field.integer() == null ? (long) field.number() : field.integer();
    boolean isWhole = (double) whole == field.number();
    return switch (type) {
      case "float" -> Double.toString(field.number());
      case "integer" -> isWhole ? whole + "i" : null;
      case "unsigned", "uinteger" -> isWhole && whole >= 0 ? whole + "u" : null;
      case "boolean" -> isWhole && (whole == 0 || whole == 1) ? Boolean.toString(whole == 1) : null;
      default -> null;
    };
  }
}
