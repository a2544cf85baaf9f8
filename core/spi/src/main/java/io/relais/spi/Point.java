package io.relais.spi;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The values of one series at one time.
///
/// @param timeNanos since 1970
/// @param tags identify the series. Names and values are not empty
/// @param fields at least one, with different names
public record Point(long timeNanos, SortedMap<String, String> tags, List<Field> fields) {
  /// A finite number or a text.
  ///
  /// @param text null: the value is the number
  public record Field(String name, double number, @Nullable String text) {
    public static Field of(String name, double number) {
      return new Field(name, number, null);
    }

    public static Field of(String name, String text) {
      return new Field(name, 0, text);
    }
  }
}
