package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Writes points in the line protocol of InfluxDB.
final class Lines {
  /// Matches reserved names, which get a `_` suffix. Names that already have such suffixes match
  /// too, so that two different names never become the same.
  private static final Pattern RESERVED =
      Pattern.compile("(time|_time|_field|_measurement|_value|_start|_stop)_*");

  private Lines() {}

  static byte[] of(String measurement, List<Point> points, FieldTypes types) {
    var out = new StringBuilder();
    for (Point point : points) {
      escape(out, writable(measurement));
      for (var tag : point.tags().entrySet()) {
        escape(out.append(','), key(tag.getKey()));
        escape(out.append('='), writable(tag.getValue()));
      }
      char separator = ' ';
      for (Field field : point.fields()) {
        Map.Entry<String, String> written = types.fit(name(point, field), field);
        escape(out.append(separator), written.getKey());
        out.append('=').append(written.getValue());
        separator = ',';
      }
      out.append(' ').append(point.timeNanos()).append('\n');
    }
    return out.toString().getBytes(UTF_8);
  }

  static long estimatedBytes(Point point) {
    long bytes = 90; // the measurement and the timestamp
    for (var tag : point.tags().entrySet()) {
      bytes += tag.getKey().length() + tag.getValue().length() + 6;
    }
    for (Field field : point.fields()) {
      bytes += field.name().length() + (field.text() == null ? 24 : field.text().length() + 6);
    }
    return bytes;
  }

  /// Returns the name of a field in InfluxDB. A field with the same name as a tag gets the suffix
  /// `_field`, because InfluxDB 3 does not allow such a clash.
  static String name(Point point, Field field) {
    return key(point.tags().containsKey(field.name()) ? field.name() + "_field" : field.name());
  }

  private static String key(String name) {
    boolean reserved =
        name.isEmpty()
            || ((name.startsWith("_") || name.startsWith("time"))
                && RESERVED.matcher(name).matches());
    return reserved ? name + "_" : writable(name);
  }

  /// Percent-encodes control characters, and a backslash before punctuation or at the end. The
  /// protocol has no escape for control characters, and InfluxDB versions handle such backslashes
  /// differently.
  private static String writable(String text) {
    StringBuilder out = null;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' '
          || (c == '\\'
              && (i + 1 == text.length() || !Character.isLetterOrDigit(text.charAt(i + 1))))) {
        if (out == null) {
          out = new StringBuilder().append(text, 0, i);
        }
        out.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
      } else if (out != null) {
        out.append(c);
      }
    }
    return out == null ? text : out.toString();
  }

  private static void escape(StringBuilder out, String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == ' ' || c == ',' || c == '=') {
        out.append('\\');
      }
      out.append(c);
    }
  }
}
