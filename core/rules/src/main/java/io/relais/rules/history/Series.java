package io.relais.rules.history;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A series: the points that have the same tags. Provides the tags and the newest value of each
/// field.
public interface Series {
  /// The newest value of a field.
  ///
  /// @param text the value of a string field, truncated if it is long, or null if the field is
  ///   numeric and its value is in `number`
  record Value(Column column, long timeNanos, double number, @Nullable String text) {}

  /// The newest value of a field, as it is stored.
  ///
  /// @param value a `Double`, a `Long` or a `String`
  record Exact(String field, long timeNanos, Object value) {
    public static Exact of(Value value) {
      return new Exact(
          value.column.name(), value.timeNanos, value.text == null ? value.number : value.text);
    }
  }

  /// The key that identifies the series within its measurement, and defines its order in lists.
  String key();

  SortedMap<String, String> tags();

  /// Returns the newest value of each field, sorted by field name.
  List<Value> latest();

  /// Builds the key for a set of tags. The separator is U+0000, which no tag contains.
  static String key(SortedMap<String, String> tags) {
    if (tags instanceof KeyedTags keyed) {
      return keyed.key;
    }
    var key = new StringBuilder();
    tags.forEach((name, value) -> key.append(name).append('\0').append(value).append('\0'));
    return key.toString();
  }

  /// Reads one tag from a [#key], without creating a map.
  static @Nullable String tag(String key, String name) {
    for (int start = 0; start < key.length(); ) {
      int nameEnd = key.indexOf('\0', start);
      int valueEnd = key.indexOf('\0', nameEnd + 1);
      if (nameEnd - start == name.length() && key.startsWith(name, start)) {
        return key.substring(nameEnd + 1, valueEnd);
      }
      start = valueEnd + 1;
    }
    return null;
  }

  static SortedMap<String, String> tags(String key) {
    String[] parts = key.split("\0", -1);
    SortedMap<String, String> tags = new TreeMap<>();
    for (int i = 0; i + 1 < parts.length; i += 2) {
      tags.put(parts[i], parts[i + 1]);
    }
    return tags;
  }
}
