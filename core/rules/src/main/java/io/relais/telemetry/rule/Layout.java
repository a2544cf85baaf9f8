package io.relais.telemetry.rule;

import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a rule finds things in a payload. Paths are like `a.b.0`.
///
/// @param proto the text of a `.proto` file
/// @param readings the path of an array whose elements are read one by one
/// @param nameField the path of a text that names the values of a reading
/// @param valueField the path of the only part of a reading that has values
/// @param tags the paths of values that tell devices apart
/// @param ignore the paths of parts that are left out
/// @param timeZone of times without an offset; null: UTC
/// @param timeFormat a pattern of `DateTimeFormatter`; null: the usual spellings
/// @param readingPath a [ReadingPath], in place of `readings`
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
    @Nullable String readingPath) {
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
        null);
  }

  public static Layout of(Format format, @Nullable String proto, @Nullable String protoMessage) {
    return new Layout(
        format, proto, protoMessage, null, null, null, List.of(), List.of(), null, null);
  }

  /// Whether the rule names the path to the readings of a batch.
  public boolean hasReadings() {
    return readings != null || readingPath != null;
  }
}
