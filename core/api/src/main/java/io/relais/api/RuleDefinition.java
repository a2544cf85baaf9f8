package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A telemetry rule, as under `telemetry.rules` in the configuration. Null means the default.
///
/// @param filter with named levels, like `plant/{site}/{machine}`. Empty for a database
/// @param to names of sinks, or `history`
/// @param fields the fields to keep; default: all
/// @param otherFields whether fields that are not listed are kept too
/// @param timeField the field with the time of a point; default: the time is the arrival
/// @param timeUnit `s`, `ms`, `us` or `ns`; default: the size of the number tells
/// @param schema a JSON Schema, or its text
/// @param database whether InfluxDB clients write the points, so that the rule reads no messages
public record RuleDefinition(
    String filter,
    @Nullable List<String> to,
    @Nullable Long retentionSeconds,
    @Nullable List<Field> fields,
    @Nullable Boolean otherFields,
    @Nullable String timeField,
    @Nullable String timeUnit,
    @Nullable List<Condition> alarms,
    @JsonInclude(NON_NULL) @Nullable String format,
    @JsonInclude(NON_NULL) @Nullable String proto,
    @JsonInclude(NON_NULL) @Nullable String protoMessage,
    @JsonInclude(NON_NULL) @Nullable String readings,
    @JsonInclude(NON_NULL) @Nullable String nameField,
    @JsonInclude(NON_NULL) @Nullable String valueField,
    @JsonInclude(NON_NULL) @Nullable List<String> tags,
    @JsonInclude(NON_NULL) @Nullable List<String> ignore,
    @JsonInclude(NON_NULL) @Nullable String timeZone,
    @JsonInclude(NON_NULL) @Nullable String timeFormat,
    @JsonInclude(NON_NULL) @Nullable Long summaryRetentionSeconds,
    @JsonInclude(NON_NULL) @Nullable JsonNode schema,
    @JsonInclude(NON_NULL) @Nullable String condition,
    @JsonInclude(NON_NULL) @Nullable List<Computed> computed,
    @JsonInclude(NON_NULL) @Nullable Republish republish,
    @JsonInclude(NON_NULL) @Nullable String readingPath,
    @JsonInclude(NON_NULL) @Nullable Boolean database) {

  public RuleDefinition(
      String filter,
      @Nullable List<String> to,
      @Nullable Long retentionSeconds,
      @Nullable List<Field> fields,
      @Nullable Boolean otherFields,
      @Nullable String timeField,
      @Nullable String timeUnit,
      @Nullable List<Condition> alarms,
      @Nullable String format,
      @Nullable String proto,
      @Nullable String protoMessage,
      @Nullable String readings,
      @Nullable String nameField,
      @Nullable String valueField,
      @Nullable List<String> tags,
      @Nullable List<String> ignore,
      @Nullable String timeZone,
      @Nullable String timeFormat,
      @Nullable Long summaryRetentionSeconds,
      @Nullable JsonNode schema,
      @Nullable String condition,
      @Nullable List<Computed> computed,
      @Nullable Republish republish,
      @Nullable String readingPath) {
    this(
        filter,
        to,
        retentionSeconds,
        fields,
        otherFields,
        timeField,
        timeUnit,
        alarms,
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
        summaryRetentionSeconds,
        schema,
        condition,
        computed,
        republish,
        readingPath,
        null);
  }

  public RuleDefinition(
      String filter,
      @Nullable List<String> to,
      @Nullable Long retentionSeconds,
      @Nullable List<Field> fields,
      @Nullable Boolean otherFields,
      @Nullable String timeField,
      @Nullable String timeUnit,
      @Nullable List<Condition> alarms,
      @Nullable String format,
      @Nullable String proto,
      @Nullable String protoMessage,
      @Nullable String readings,
      @Nullable String nameField,
      @Nullable String valueField,
      @Nullable List<String> tags,
      @Nullable List<String> ignore,
      @Nullable String timeZone,
      @Nullable String timeFormat,
      @Nullable Long summaryRetentionSeconds,
      @Nullable JsonNode schema,
      @Nullable String condition,
      @Nullable List<Computed> computed,
      @Nullable Republish republish) {
    this(
        filter,
        to,
        retentionSeconds,
        fields,
        otherFields,
        timeField,
        timeUnit,
        alarms,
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
        summaryRetentionSeconds,
        schema,
        condition,
        computed,
        republish,
        null);
  }

  public RuleDefinition(
      String filter,
      @Nullable List<String> to,
      @Nullable Long retentionSeconds,
      @Nullable List<Field> fields,
      @Nullable Boolean otherFields,
      @Nullable String timeField,
      @Nullable String timeUnit,
      @Nullable List<Condition> alarms) {
    this(
        filter,
        to,
        retentionSeconds,
        fields,
        otherFields,
        timeField,
        timeUnit,
        alarms,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  /// Stores the field `from` under `name`. A number becomes `number * scale + offset`.
  ///
  /// @param type `auto`, `number`, `integer` or `text`
  /// @param map each like `ON=1`
  /// @param template in Jinja, which gives the value. Then `from` is a topic filter
  public record Field(
      String from,
      @Nullable String name,
      @Nullable Double scale,
      @Nullable Double offset,
      @JsonInclude(NON_NULL) @Nullable String type,
      @JsonInclude(NON_NULL) @Nullable List<String> map,
      @JsonInclude(NON_NULL) @Nullable String unit,
      @JsonInclude(NON_NULL) @Nullable String template) {
    public Field(
        String from,
        @Nullable String name,
        @Nullable Double scale,
        @Nullable Double offset,
        @Nullable String type,
        @Nullable List<String> map,
        @Nullable String unit) {
      this(from, name, scale, offset, type, map, unit, null);
    }

    public Field(
        String from, @Nullable String name, @Nullable Double scale, @Nullable Double offset) {
      this(from, name, scale, offset, null, null, null);
    }
  }

  /// A field whose value is the result of a JSONata expression.
  public record Computed(String name, String expression) {}

  /// Publishes the result of a rule as a new message.
  ///
  /// @param payload a JSONata expression
  public record Republish(
      String topic,
      @Nullable Boolean split,
      @Nullable String payload,
      @Nullable Boolean addTime,
      @Nullable Boolean addPublisher,
      @Nullable Boolean onChange,
      @Nullable Long throttleSeconds,
      @Nullable Long expirySeconds,
      @Nullable Integer qos,
      @Nullable Boolean retain) {}

  /// When a series raises an alarm. It has either thresholds or a time of silence.
  ///
  /// @param tags only series that have these, each like `site:lyon`
  /// @param durationSeconds how long the value must be beyond a threshold
  /// @param hysteresis how far it must return from there before the alarm ends
  public record Condition(
      String name,
      @Nullable String field,
      @Nullable List<String> tags,
      @Nullable Double above,
      @Nullable Double below,
      @Nullable Long durationSeconds,
      @Nullable Long silenceSeconds,
      @JsonInclude(NON_NULL) @Nullable List<String> channels,
      @JsonInclude(NON_NULL) @Nullable Double hysteresis) {
    public Condition(
        String name,
        @Nullable String field,
        @Nullable List<String> tags,
        @Nullable Double above,
        @Nullable Double below,
        @Nullable Long durationSeconds,
        @Nullable Long silenceSeconds,
        @Nullable List<String> channels) {
      this(name, field, tags, above, below, durationSeconds, silenceSeconds, channels, null);
    }

    public Condition(
        String name,
        @Nullable String field,
        @Nullable List<String> tags,
        @Nullable Double above,
        @Nullable Double below,
        @Nullable Long durationSeconds,
        @Nullable Long silenceSeconds) {
      this(name, field, tags, above, below, durationSeconds, silenceSeconds, null);
    }
  }
}
