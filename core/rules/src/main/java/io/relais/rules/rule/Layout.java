package io.relais.rules.rule;

import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a data rule finds the parts of a payload. Paths have the form `a.b.0`. A [Reading] is a
/// part of the payload that yields one point, or some fields of a point.
///
/// @param proto the content of a `.proto` file
/// @param readings the path of an array whose elements are separate readings
/// @param nameField the path of a string that becomes the field name, like `k` in
///   `{"k":"temp","v":21}`
/// @param valueField the path of the only part of a reading that contains values, like `v` in that
///   example
/// @param tags the paths of values that distinguish devices
/// @param ignore the paths of parts that are left out
/// @param timeZone the time zone for times without an offset, or null for UTC
/// @param timeFormat a `DateTimeFormatter` pattern, or null to accept the common formats
/// @param readingPath a [ReadingPath], as an alternative to `readings`
/// @param decimal the decimal separator of numbers in strings, or null if it is unknown
public record Layout(
    Format format,
    @Nullable String proto,
    @Nullable String protoMessage,
    @Nullable String readings,
    @Nullable String nameField,
    @Nullable String valueField,
    List<String> tags,
    List<String> ignore,
    @Nullable ZoneId timeZone,
    @Nullable String timeFormat,
    @Nullable String readingPath,
    @Nullable Decimal decimal) {
  public Layout(
      Format format,
      @Nullable String proto,
      @Nullable String protoMessage,
      @Nullable String readings,
      @Nullable String nameField,
      @Nullable String valueField,
      List<String> tags,
      List<String> ignore,
      @Nullable ZoneId timeZone,
      @Nullable String timeFormat) {
    this(
        format,
        proto,
        protoMessage,
        readings,
        nameField,
        valueField,
        tags,
        ignore,
        timeZone,
        timeFormat,
        null,
        null);
  }

  public static Layout of(Format format, @Nullable String proto, @Nullable String protoMessage) {
    return new Layout(
        format, proto, protoMessage, null, null, null, List.of(), List.of(), null, null);
  }

  /// Whether the payload is read without any setting that describes its structure.
  boolean isDetected() {
    return equals(
        new Layout(
            Format.AUTO,
            null,
            null,
            null,
            null,
            null,
            List.of(),
            List.of(),
            null,
            null,
            null,
            decimal));
  }

  /// Whether the data rule splits a payload into several records, such as the elements of an array,
  /// with its `readings` or `reading-path` setting.
  public boolean hasReadings() {
    return readings != null || readingPath != null;
  }
}
