package io.relais.rules.rule;

import io.relais.storage.Streams;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A data rule, which defines which messages become time series data points and where the points
/// are sent.
///
/// @param name the name of the rule, which is also the InfluxDB-style measurement name of its
///   points
/// @param filter a topic filter with named levels, like `plant/{site}/{machine}`. Empty if InfluxDB
///   clients write the points, see [#isDatabase]
/// @param to the destinations: names of sinks, or [#HISTORY] for the history
/// @param retention how long the history keeps the points, or null for its default
/// @param fields the fields to keep. If the list is empty, all fields are kept unchanged
/// @param otherFields whether fields that are not listed are kept too
/// @param timeField the field that contains the time of a point, or null to use the arrival time
/// @param timeUnit the unit of a numeric time, or null to infer it from the magnitude
/// @param summaryRetention how long the history keeps precomputed aggregates, or null for as long
///   as the points
/// @param schema a JSON Schema that each payload must match
/// @param condition an expression. The rule skips messages for which it is not true
/// @param retentionPolicy the name that a database accepts besides [#DEFAULT_RETENTION_POLICY]
public record Rule(
    String name,
    String filter,
    List<String> to,
    @Nullable Duration retention,
    List<Mapping> fields,
    boolean otherFields,
    @Nullable String timeField,
    @Nullable TimeUnit timeUnit,
    List<Condition> alarms,
    Layout layout,
    @Nullable Duration summaryRetention,
    @Nullable String schema,
    @Nullable String condition,
    List<Computed> computed,
    @Nullable Republish republish,
    @Nullable String retentionPolicy) {
  public static final String HISTORY = "history";

  /// In a rule that gets its points from InfluxDB clients (see [#isDatabase]), the tag that holds
  /// the measurement name that the client wrote.
  public static final String MEASUREMENT_TAG = "_measurement";

  /// The database name under which InfluxDB clients find the points of all data rules that read
  /// MQTT messages. A rule to which InfluxDB clients write appears as a separate database, see
  /// [#isDatabase].
  public static final String DEFAULT_DATABASE = "relais";

  /// The name of InfluxDB's default retention policy, which every database accepts.
  public static final String DEFAULT_RETENTION_POLICY = "autogen";

  /// The maximum number of fields in a point.
  public static final int FIELDS_MAX = 200;

  /// The maximum number of characters in the name of a field or tag.
  public static final int NAME_MAX = 200;

  /// Stores the payload field `from` under `name`. A number becomes `number * scale + offset`.
  ///
  /// @param map maps strings to the numbers that they stand for
  /// @param template a Jinja template that computes the value. If it is set, `from` is a topic
  ///   filter that selects the messages for the template
  public record Mapping(
      String from,
      String name,
      double scale,
      double offset,
      Type type,
      Map<String, Double> map,
      @Nullable String unit,
      @Nullable String template) {
    public Mapping(
        String from,
        String name,
        double scale,
        double offset,
        Type type,
        Map<String, Double> map,
        @Nullable String unit) {
      this(from, name, scale, offset, type, map, unit, null);
    }

    public Mapping(
        String from, String name, double scale, double offset, Type type, Map<String, Double> map) {
      this(from, name, scale, offset, type, map, null);
    }

    public Mapping(String from, String name, double scale, double offset) {
      this(from, name, scale, offset, Type.AUTO, Map.of());
    }

    boolean isScaled() {
      return scale != 1 || offset != 0;
    }
  }

  /// The type to which the values of a field are converted.
  public enum Type {
    AUTO,
    NUMBER,
    INTEGER,
    TEXT
  }

  /// A field whose value is the result of an expression.
  public record Computed(String name, String expression) {}

  /// How a data rule publishes its results as new messages; see `republish` in the configuration
  /// reference. If `expiry`, `qos` or `retain` is null, the value of the original message is used.
  public record Republish(
      String topic,
      boolean split,
      @Nullable String payload,
      boolean addTime,
      boolean addPublisher,
      boolean onChange,
      Duration throttle,
      @Nullable Duration expiry,
      @Nullable Integer qos,
      @Nullable Boolean retain) {}

  /// The condition under which a series raises an alarm: a value crosses a threshold, no value
  /// arrives for the `silence` period, or the series' device is offline.
  ///
  /// @param field the field to watch, or null for any field. Null is allowed only together with
  ///   `silence` or `offline`
  /// @param tags restricts the alarm to series that have these tags
  /// @param duration how long the value must be beyond a threshold, or the device offline
  /// @param hysteresis how far the value must move back from the threshold before the alarm clears
  /// @param repeat the time between reminders, or null for none
  public record Condition(
      String name,
      @Nullable String field,
      Map<String, String> tags,
      @Nullable Double above,
      @Nullable Double below,
      Duration duration,
      @Nullable Duration silence,
      List<String> channels,
      @Nullable Double hysteresis,
      boolean offline,
      @Nullable Duration repeat) {
    public Condition(
        String name,
        @Nullable String field,
        Map<String, String> tags,
        @Nullable Double above,
        @Nullable Double below,
        Duration duration,
        @Nullable Duration silence,
        List<String> channels,
        @Nullable Double hysteresis) {
      this(name, field, tags, above, below, duration, silence, channels, hysteresis, false, null);
    }

    public Condition(
        String name,
        @Nullable String field,
        Map<String, String> tags,
        @Nullable Double above,
        @Nullable Double below,
        Duration duration,
        @Nullable Duration silence) {
      this(name, field, tags, above, below, duration, silence, List.of(), null);
    }
  }

  /// Creates a rule without `retentionPolicy`.
  public Rule(
      String name,
      String filter,
      List<String> to,
      @Nullable Duration retention,
      List<Mapping> fields,
      boolean otherFields,
      @Nullable String timeField,
      @Nullable TimeUnit timeUnit,
      List<Condition> alarms,
      Layout layout,
      @Nullable Duration summaryRetention,
      @Nullable String schema,
      @Nullable String condition,
      List<Computed> computed,
      @Nullable Republish republish) {
    this(
        name,
        filter,
        to,
        retention,
        fields,
        otherFields,
        timeField,
        timeUnit,
        alarms,
        layout,
        summaryRetention,
        schema,
        condition,
        computed,
        republish,
        null);
  }

  /// Creates a rule that detects the payload format, and has no expressions.
  public Rule(
      String name,
      String filter,
      List<String> to,
      @Nullable Duration retention,
      List<Mapping> fields,
      boolean otherFields,
      @Nullable String timeField,
      @Nullable TimeUnit timeUnit,
      List<Condition> alarms) {
    this(
        name,
        filter,
        to,
        retention,
        fields,
        otherFields,
        timeField,
        timeUnit,
        alarms,
        Layout.of(Format.AUTO, null, null),
        null,
        null,
        null,
        List.of(),
        null);
  }

  /// Creates a rule that keeps all fields.
  public static Rule of(String name, String filter, String... to) {
    return new Rule(name, filter, List.of(to), null, List.of(), false, null, null, List.of());
  }

  /// Whether the rule acts as an InfluxDB database, which gets its points from InfluxDB clients
  /// instead of from MQTT messages. As in InfluxDB, a point of such a rule is identified by its
  /// series and time.
  public boolean isDatabase() {
    return filter.isEmpty();
  }

  /// Returns the MQTT filter, with `+` for each named level.
  public String topicFilter() {
    return new NamedFilter(filter).topicFilter();
  }

  /// Whether a field can have this name.
  public static boolean isName(String text) {
    return !text.isEmpty() && text.length() <= NAME_MAX && text.equals(Texts.name(text));
  }

  /// Returns the name under which a node's history follows the streams of the rules.
  ///
  /// @param node empty outside a cluster
  public static String historyOf(String node) {
    return node.isEmpty() ? HISTORY : Streams.HISTORY_OF + node;
  }

  /// Whether a follower of a stream is the history of any node.
  public static boolean isHistory(String follower) {
    return follower.equals(HISTORY) || follower.startsWith(Streams.HISTORY_OF);
  }
}
