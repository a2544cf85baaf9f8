package io.relais.telemetry.rule;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Says which messages become points, and where these go.
///
/// @param name also the name of the measurement
/// @param filter with named levels, like `plant/{site}/{machine}`
/// @param to names of sinks, or [#HISTORY]
/// @param retention how long the history keeps the points; null: its default
/// @param fields empty: all fields are kept as they are
/// @param otherFields whether fields that are not listed are kept too
/// @param timeField the field with the time of a point; null: the time is the arrival
/// @param timeUnit of a time that is a number; null: its size tells
public record Rule(
    String name,
    String filter,
    List<String> to,
    @Nullable Duration retention,
    List<Mapping> fields,
    boolean otherFields,
    @Nullable String timeField,
    @Nullable TimeUnit timeUnit,
    List<Condition> alarms) {
  public static final String HISTORY = "history";

  /// Fields in a point.
  public static final int FIELDS_MAX = 200;

  /// Characters in the name of a field or tag.
  public static final int NAME_MAX = 200;

  /// Stores the field `from` under `name`. A number becomes `number * scale + offset`.
  public record Mapping(String from, String name, double scale, double offset) {}

  /// When a series raises an alarm. It has either thresholds or a time of silence.
  ///
  /// @param field null: any field, which only silence allows
  /// @param tags only series that have these
  /// @param duration how long the value must be beyond a threshold
  public record Condition(
      String name,
      @Nullable String field,
      Map<String, String> tags,
      @Nullable Double above,
      @Nullable Double below,
      Duration duration,
      @Nullable Duration silence) {}

  /// A rule that keeps all fields.
  public static Rule of(String name, String filter, String... to) {
    return new Rule(name, filter, List.of(to), null, List.of(), false, null, null, List.of());
  }

  /// The MQTT filter, with `+` for each named level.
  public String topicFilter() {
    return new NamedFilter(filter).topicFilter();
  }

  /// Whether a field can have this name.
  public static boolean isName(String text) {
    return !text.isEmpty() && text.length() <= NAME_MAX && text.equals(Texts.name(text));
  }
}
