package io.relais.spi;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The values of one time series at one point in time, such as the temperature and humidity of one
/// sensor. Relais extracts points from the payloads of MQTT messages, and passes them to a [Sink]
/// in a [Batch].
///
/// @param timeNanos The timestamp, in nanoseconds since the Unix epoch.
/// @param tags The labels that identify the series, such as `site=lyon`. Tag names and values are
///   never empty.
/// @param fields The values. There is at least one field, and the field names are unique.
public record Point(long timeNanos, SortedMap<String, String> tags, List<Field> fields) {
  /// A named value of a point: a finite number or a string.
  ///
  /// To read the value, use `text` if it is not null, otherwise `integer` if it is not null, and
  /// otherwise `number`.
  ///
  /// @param name The name of the field.
  /// @param number The numeric value. It has no meaning if `text` is not null.
  /// @param text The string value, or null if the value is a number.
  /// @param integer The exact value if the field is a 64-bit integer or a boolean, otherwise null.
  /// @param isBoolean Whether the value is a boolean, such as one that a client wrote through
  ///   Relais's InfluxDB-compatible API. If so, `integer` is 1 for true and 0 for false.
  public record Field(
      String name,
      double number,
      @Nullable String text,
      @Nullable Long integer,
      boolean isBoolean) {
    /// Creates a field that is not a boolean.
    ///
    /// @param name The name of the field.
    /// @param number The numeric value.
    /// @param text The string value, or null if the value is a number.
    /// @param integer The exact value of an integer, otherwise null.
    public Field(String name, double number, @Nullable String text, @Nullable Long integer) {
      this(name, number, text, integer, false);
    }

    /// Returns a boolean field, whose integer value is 1 for true and 0 for false.
    public static Field ofBoolean(String name, boolean value) {
      return new Field(name, value ? 1 : 0, null, value ? 1L : 0L, true);
    }

    /// Creates a floating-point or string field.
    ///
    /// @param name The name of the field.
    /// @param number The numeric value.
    /// @param text The string value, or null if the value is a number.
    public Field(String name, double number, @Nullable String text) {
      this(name, number, text, null);
    }

    /// Returns an integer field. Its `number` is the closest `double` to the integer.
    public static Field ofInteger(String name, long integer) {
      return new Field(name, (double) integer, null, integer);
    }

    /// Returns a floating-point field. The number must be finite.
    public static Field of(String name, double number) {
      return new Field(name, number, null);
    }

    /// Returns a string field.
    public static Field of(String name, String text) {
      return new Field(name, 0, text);
    }
  }
}
