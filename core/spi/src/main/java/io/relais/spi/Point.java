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
  /// @param isBoolean whether the integer 1 or 0 was written to a database as `true` or `false`
  public record Field(
      String name,
      double number,
      @Nullable String text,
      @Nullable Long integer,
      boolean isBoolean) {
    public Field(String name, double number, @Nullable String text, @Nullable Long integer) {
      this(name, number, text, integer, false);
    }

    public static Field ofBoolean(String name, boolean value) {
      return new Field(name, value ? 1 : 0, null, value ? 1L : 0L, true);
    }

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
