package io.relais.telemetry.history;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tags that some points share, and the newest value of each field.
public interface Series {
  /// @param text its beginning; null: the value is the number
  record Value(Column column, long timeNanos, double number, @Nullable String text) {}

  /// Identifies the series in its measurement, and gives the order in lists.
  String key();

  SortedMap<String, String> tags();

  /// One value for each field, by name.
  List<Value> latest();

  /// No tag contains the character 0.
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
