package io.relais.plugins.http;

import io.relais.spi.Point;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces punctuation in tag and field names, for servers that do not accept it.
final class PlainNames {
  private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}_]");

  private PlainNames() {}

  /// @param separator the replacement for punctuation, or null to leave the points unchanged
  static List<Point> of(List<Point> points, @Nullable String separator) {
    return separator == null ? points : points.stream().map(point -> of(point, separator)).toList();
  }

  private static Point of(Point point, String separator) {
    Set<String> taken = new HashSet<>(point.tags().keySet());
    point.fields().forEach(field -> taken.add(field.name()));
    SortedMap<String, String> tags = new TreeMap<>();
    point.tags().forEach((name, value) -> tags.put(plain(name, separator, taken), value));
    return new Point(
        point.timeNanos(),
        tags,
        point.fields().stream()
            .map(
                field ->
                    new Point.Field(
                        plain(field.name(), separator, taken),
                        field.number(),
                        field.text(),
                        field.integer(),
                        field.isBoolean()))
            .toList());
  }

  /// Replaces punctuation, and appends `_` to avoid a collision. For example, `a.b` becomes `a_b_`
  /// if the point also has `a_b`.
  private static String plain(String name, String separator, Set<String> taken) {
    String plain = PUNCTUATION.matcher(name).replaceAll(separator);
    while (!plain.equals(name) && !taken.add(plain)) {
      plain += "_";
    }
    return plain;
  }
}
