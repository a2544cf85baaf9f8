package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A telemetry rule, as under `telemetry.rules` in the configuration. Null means the default.
///
/// @param filter with named levels, like `plant/{site}/{machine}`
/// @param to names of sinks, or `history`
/// @param fields the fields to keep; default: all
/// @param otherFields whether fields that are not listed are kept too
/// @param timeField the field with the time of a point; default: the time is the arrival
/// @param timeUnit `s`, `ms`, `us` or `ns`; default: the size of the number tells
public record RuleDefinition(
    String filter,
    @Nullable List<String> to,
    @Nullable Long retentionSeconds,
    @Nullable List<Field> fields,
    @Nullable Boolean otherFields,
    @Nullable String timeField,
    @Nullable String timeUnit,
    @Nullable List<Condition> alarms) {
  /// Stores the field `from` under `name`. A number becomes `number * scale + offset`.
  public record Field(
      String from, @Nullable String name, @Nullable Double scale, @Nullable Double offset) {}

  /// When a series raises an alarm. It has either thresholds or a time of silence.
  ///
  /// @param tags only series that have these, each like `site:lyon`
  /// @param durationSeconds how long the value must be beyond a threshold
  public record Condition(
      String name,
      @Nullable String field,
      @Nullable List<String> tags,
      @Nullable Double above,
      @Nullable Double below,
      @Nullable Long durationSeconds,
      @Nullable Long silenceSeconds) {}
}
