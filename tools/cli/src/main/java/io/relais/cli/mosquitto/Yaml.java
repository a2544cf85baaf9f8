package io.relais.cli.mosquitto;

import io.relais.api.Json;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Writes maps, lists and values as block-style YAML. Strings other than plain words are quoted.
final class Yaml {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_./-]*");

  /// Characters that YAML does not allow, or that may end a line.
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\x00-\\x08\\x0A-\\x1F\\x7F-\\x9F\\u2028\\u2029\\uFEFF\\uFFFE\\uFFFF]");

  private Yaml() {}

  /// Formats `text` as a single comment line, escaping any line breaks.
  static String comment(String text) {
    return "# " + escaped(text) + "\n";
  }

  static String of(Map<String, ?> section) {
    var out = new StringBuilder();
    section(section, 0, out);
    return out.toString();
  }

  private static void section(Map<?, ?> section, int depth, StringBuilder out) {
    section.forEach(
        (key, value) -> {
          out.repeat(" ", depth).append(key).append(':');
          value(value, depth + 2, out);
        });
  }

  private static void value(Object value, int depth, StringBuilder out) {
    switch (value) {
      case Map<?, ?> inner -> {
        out.append('\n');
        section(inner, depth, out);
      }
      case List<?> items -> {
        out.append(items.isEmpty() ? " []\n" : "\n");
        for (Object item : items) {
          if (item instanceof Map<?, ?> inner) {
            var entry = new StringBuilder();
            section(inner, depth + 2, entry);
            out.repeat(" ", depth).append("- ").append(entry.substring(depth + 2));
          } else {
            out.repeat(" ", depth).append("- ").append(text(item)).append('\n');
          }
        }
      }
      default -> out.append(' ').append(text(value)).append('\n');
    }
  }

  private static String text(Object value) {
    String text = value.toString();
    boolean plain = PLAIN.matcher(text).matches() && !text.equalsIgnoreCase("null");
    return plain ? text : escaped(Json.MAPPER.writeValueAsString(text));
  }

  private static String escaped(String text) {
    return UNPRINTABLE
        .matcher(text)
        .replaceAll(found -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
  }
}
