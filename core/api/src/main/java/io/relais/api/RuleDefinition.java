package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The settings of a data rule, which turns MQTT messages into time series points. As in InfluxDB,
/// a point has a time, tags that identify its series, and fields that hold its values. The settings
/// correspond to an entry of `telemetry.rules` in the configuration, with names in camel case and
/// durations in seconds. Accepted by `PUT /api/v1/rules/{name}`.
///
/// @param filter The topic filter that selects the messages. A level can be a name in braces, as in
///   `plant/{site}/{machine}`, which matches any value and stores it as a tag. A level named
///   `{field}` provides the field name instead. The filter is empty if `database` is true.
/// @param to The destinations of the points: `history` or the names of sinks (external
///   destinations, such as InfluxDB or Kafka). Use an empty list for a rule that only publishes new
///   messages with `republish`. If null or omitted, the points go to the history.
/// @param retentionSeconds How long the history keeps the points, in seconds. 4294967295 means
///   forever. If null or omitted, `telemetry.history.retention` applies.
/// @param fields The fields to keep, up to 200. If null or omitted, all fields are kept.
/// @param otherFields Whether to also keep the fields that `fields` does not list. If null or
///   omitted, it is false.
/// @param timeField The payload field that contains the point's timestamp. If null or omitted, a
///   point gets the arrival time of its message, unless the payload format has its own timestamps.
/// @param timeUnit The unit of numeric timestamps: `s`, `ms`, `us` or `ns`. If null or omitted,
///   Relais infers the unit from the magnitude.
/// @param alarms The conditions that raise alarms for out-of-range or missing values, up to 20. If
///   null or omitted, there are none.
/// @param format The payload format: `auto`, `json`, `nested-json`, `text`, `line-protocol`,
///   `pairs`, `csv`, `senml`, `cbor`, `msgpack`, `protobuf` or `sparkplug`. If null or omitted, it
///   is `auto`, which detects the format.
/// @param proto The contents of a `.proto` file that describes Protobuf payloads. If null or
///   omitted, the rule has no Protobuf schema.
/// @param protoMessage The name of the payload's message type in `proto`. If null or omitted,
///   Relais uses the message type that no other message contains.
/// @param readings For payloads that contain several readings (sets of measured values), the path
///   of the array that has one element per reading, such as `values` or `devices.*.values`. If null
///   or omitted, the rule uses `readingPath`, or reads the top level of the payload if that is not
///   set either.
/// @param nameField The payload field that holds the name of each reading, such as `id` in `{"id":
///   "speed", "v": 1450}`. If null or omitted, values are named by their paths in the payload.
/// @param valueField The payload field that holds the values of each reading, such as `v` in
///   `{"id": "speed", "v": 1450}`. Other fields are then not read as values. If null or omitted,
///   all fields are read.
/// @param tags The payload fields to store as tags, to distinguish devices that share a topic. If
///   null or omitted, no fields become tags.
/// @param ignore The fields or whole parts of the payload to ignore. An entry can also be a quality
///   code that marks a value as bad, such as `qc=0`, which skips values that have a `qc` field of 0
///   next to them. If null or omitted, the list is empty.
/// @param timeZone The time zone of timestamps without an offset, such as `Europe/Paris`. If null
///   or omitted, it is UTC.
/// @param timeFormat The pattern of timestamp strings, such as `dd/MM/yyyy HH:mm:ss`. If null or
///   omitted, Relais detects common formats.
/// @param summaryRetentionSeconds How long the history keeps summaries, in seconds. A summary holds
///   the aggregated numeric values of 15 minutes, and can outlive the original points. 4294967295
///   means forever. If null or omitted, summaries are kept as long as the points.
/// @param schema A JSON Schema that payloads must match, as an object or a string. Responses
///   contain a string. A payload that does not match is not processed, and counts as one of the
///   rule's failures. If null or omitted, payloads are not validated.
/// @param condition A JSONata expression, such as `temp > 30`. The rule processes only messages for
///   which it is true. If null or omitted, the rule processes all messages.
/// @param computed The fields to compute from expressions, up to 20. If null or omitted, there are
///   none.
/// @param republish How to publish the data that the rule has read as a new MQTT message. If null
///   or omitted, the rule publishes nothing.
/// @param readingPath The path to the readings (sets of measured values) in a payload whose object
///   keys are device names or times, such as `{device}.*`. A name in braces matches each object
///   key, and `*` matches each array element. Use it instead of `readings`. If null or omitted,
///   `readings` applies.
/// @param database Whether the rule acts as an InfluxDB database: it receives its points from
///   InfluxDB clients over HTTP, instead of from MQTT messages. Such a rule uses only `to`,
///   `retentionSeconds`, `summaryRetentionSeconds`, `retentionPolicy` and `alarms`. If null or
///   omitted, it is false.
/// @param retentionPolicy For a database, the name of its retention policy in InfluxDB. Queries and
///   writes can then use this name as well as `autogen`. If null or omitted, only `autogen` works.
/// @param decimal The decimal separator of numbers that are written as text: `point` or `comma`. If
///   null or omitted, `1.234` has decimals, and `1,234` is refused as ambiguous.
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
    @JsonInclude(NON_NULL) @Nullable Boolean database,
    @JsonInclude(NON_NULL) @Nullable String retentionPolicy,
    @JsonInclude(NON_NULL) @Nullable String decimal) {

  /// Creates a rule that uses the defaults for all components after `alarms`.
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
        null,
        null,
        null,
        null,
        null);
  }

  /// A payload field that a data rule ([RuleDefinition]) stores in its time series points, and how
  /// the rule converts the value. A number is stored as `number * scale + offset`.
  ///
  /// @param from The field's path in the payload, such as `ENERGY.Power`. The path of an object
  ///   selects all values in that object. If `template` is set, `from` is instead a topic filter
  ///   that selects the messages to which the template applies.
  /// @param name The name to store the field under. Required with `template`. If null or omitted,
  ///   the field keeps its name from the payload.
  /// @param scale The factor to multiply a number by. If null or omitted, it is 1.
  /// @param offset The amount to add to a number after scaling. If null or omitted, it is 0.
  /// @param type The type to convert values to: `auto`, `number`, `integer` or `text`. If null or
  ///   omitted, it is `auto`.
  /// @param map Case-insensitive mappings from strings to numbers, each in the form `ON=1`. If null
  ///   or omitted, strings are not mapped.
  /// @param unit The unit to show with the value in charts and alarms, such as `°C`. If null or
  ///   omitted, no unit is shown.
  /// @param template A Jinja template that computes the value, such as `{{ value_json.t / 10 }}`.
  ///   If null or omitted, the value is read from the path in `from`.
  public record Field(
      String from,
      @Nullable String name,
      @Nullable Double scale,
      @Nullable Double offset,
      @JsonInclude(NON_NULL) @Nullable String type,
      @JsonInclude(NON_NULL) @Nullable List<String> map,
      @JsonInclude(NON_NULL) @Nullable String unit,
      @JsonInclude(NON_NULL) @Nullable String template) {
    /// Creates a field without a template.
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
  }

  /// A field whose value a data rule ([RuleDefinition]) computes from the payload with a JSONata
  /// expression.
  ///
  /// @param name The name to store the field under.
  /// @param expression The JSONata expression, such as `volts * amperes`, up to 4,096 characters.
  public record Computed(String name, String expression) {}

  /// The settings for republishing. A data rule ([RuleDefinition]) with these settings reads the
  /// data from each matching MQTT message, and publishes that data in a new message.
  ///
  /// @param topic The topic of the new message. It can contain placeholders, as in `home/{room}`.
  ///   If the rule's `filter` has a wildcard of the same name, as in `sensors/{room}`, the
  ///   placeholder is replaced by the topic level that the wildcard matched. Otherwise, it is
  ///   replaced by the payload field of that name. `{topic}` stands for the original topic, and
  ///   `{client}` for the publisher's client ID. The topic cannot begin with `$`.
  /// @param split Whether to publish each value to its own subtopic of `topic`. If null or omitted,
  ///   it is false.
  /// @param payload A JSONata expression for the new payload. If null or omitted, the payload is
  ///   unchanged, or is converted to JSON if the rule sets `fields`, `computed`, `ignore` or
  ///   `format`.
  /// @param addTime Whether to add the arrival time to the payload as `received_at`. If null or
  ///   omitted, it is false.
  /// @param addPublisher Whether to add the publisher's client ID to the payload as `client_id`. If
  ///   null or omitted, it is false.
  /// @param onChange Whether to skip a new message if its payload equals the last payload that the
  ///   rule published to the same destination topic. If null or omitted, it is false.
  /// @param throttleSeconds The minimum interval between two new messages to the same destination
  ///   topic, in seconds. New messages within this interval are dropped, not delayed. If null or
  ///   omitted, it is 0, which drops nothing.
  /// @param expirySeconds The expiry interval of the new message, in seconds from the arrival of
  ///   the original message. If null or omitted, the new message expires with the original message.
  /// @param qos The QoS of the new message: 0, 1 or 2. If null or omitted, it is the QoS of the
  ///   original message.
  /// @param retain Whether the new message is retained. If null or omitted, it has the RETAIN flag
  ///   of the original message.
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

  /// An alarm condition that Relais evaluates for each time series that a data rule
  /// ([RuleDefinition]) records. It has either thresholds (`above`, `below` or both) or
  /// `silenceSeconds`.
  ///
  /// @param name The name of the alarm that operators see.
  /// @param field The stored name of the field to watch. Required with a threshold. It can be null
  ///   or omitted if `silenceSeconds` is set, and the alarm is then raised only if no field of the
  ///   series receives a value.
  /// @param tags The tags that a series must all have, each in the form `site:lyon`. If null or
  ///   omitted, all series are watched.
  /// @param above The upper threshold. A greater value raises the alarm. If null or omitted, there
  ///   is no upper threshold.
  /// @param below The lower threshold. A smaller value raises the alarm. If null or omitted, there
  ///   is no lower threshold.
  /// @param durationSeconds How long the value must stay beyond a threshold, or the device offline,
  ///   before the alarm is raised, in seconds. If null or omitted, it is 0.
  /// @param silenceSeconds How long a series must have no value before the alarm is raised, in
  ///   seconds. If null or omitted, `above`, `below` or `offline` is required.
  /// @param channels The names of the notification channels to notify about this alarm. If null or
  ///   omitted, no notifications are sent for this alarm.
  /// @param hysteresis How far the value must move back past the threshold before the alarm clears,
  ///   in the unit of the field. If null or omitted, the alarm clears at the threshold.
  /// @param offline Whether the alarm is raised when a device that the rule records has been
  ///   offline for `durationSeconds`. Cannot be combined with `field`, a threshold or
  ///   `silenceSeconds`. If null or omitted, the default is false.
  /// @param repeatSeconds The time between reminders, in seconds, at least 60. Reminders are sent
  ///   until the alarm is acknowledged or over, but not while it is muted. If null or omitted, no
  ///   reminders are sent.
  public record Condition(
      String name,
      @Nullable String field,
      @Nullable List<String> tags,
      @Nullable Double above,
      @Nullable Double below,
      @Nullable Long durationSeconds,
      @Nullable Long silenceSeconds,
      @JsonInclude(NON_NULL) @Nullable List<String> channels,
      @JsonInclude(NON_NULL) @Nullable Double hysteresis,
      @JsonInclude(NON_NULL) @Nullable Boolean offline,
      @JsonInclude(NON_NULL) @Nullable Long repeatSeconds) {
    /// Creates a condition with `offline` and `repeatSeconds` set to null.
    public Condition(
        String name,
        @Nullable String field,
        @Nullable List<String> tags,
        @Nullable Double above,
        @Nullable Double below,
        @Nullable Long durationSeconds,
        @Nullable Long silenceSeconds,
        @Nullable List<String> channels,
        @Nullable Double hysteresis) {
      this(
          name,
          field,
          tags,
          above,
          below,
          durationSeconds,
          silenceSeconds,
          channels,
          hysteresis,
          null,
          null);
    }
  }
}
