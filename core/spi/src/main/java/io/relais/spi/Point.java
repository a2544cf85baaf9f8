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
  /// @param integer the exact number, if the rule gives the field the type `integer`
  public record Field(String name, double number, @Nullable String text, @Nullable Long integer) {
    public Field(String name, double number, @Nullable String text) {
      this(name, number, text, null);
    }

    public static Field ofInteger(String name, long integer) {
      return new Field(name, (double) integer, null, integer);
    }

    public static Field of(String name, double number) {
      return new Field(name, number, null);
    }

    public static Field of(String name, String text) {
      return new Field(name, 0, text);
    }
  }
}
