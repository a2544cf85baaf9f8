package io.relais.rules.rule;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.protocol.Topics;
import io.relais.rules.jinja.Template;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An entry of `telemetry.rules`. The descriptions, defaults and validation of a data rule's
/// settings are defined only here. The values are copied to [Rule] by name.
public record TelemetryRuleConfiguration(
    @Key(
            "Topic filter. Named levels become tags: `plant/{site}/{machine}`. A `{field}` level"
                + " provides the field name. `+` and `#` add a `topic` tag. Required, except in a database.")
        @Nullable String filter,
    @Key(
            value =
                "Destinations for the points: `history` or sink names. Use `[]` for a rule that only"
                    + " republishes.",
            defaultValue = "history")
        List<String> to,
    @Key(
            "How long the history keeps the points. `never` keeps them forever. Default:"
                + " `telemetry.history.retention`.")
        @Nullable Duration retention,
    @Key("The fields to keep. Default: all. At most 200.") List<Field> fields,
    @Key(value = "Whether to also keep the fields that are not listed.", defaultValue = "false")
        boolean otherFields,
    @Key("Payload field that contains the timestamp. Default: the arrival time of the message.")
        @Nullable String timeField,
    @Key("Unit of numeric timestamps. Default: inferred from the magnitude.")
        @Nullable Unit timeUnit,
    @Key("Alarms for out-of-range or missing values. At most 20.") List<Alarm> alarms,
    @Embedded @NewKey(3) LayoutConfiguration layout,
    @Key(
            "How long the history keeps the 15-minute summaries of numeric values. Default: as long as"
                + " the points.")
        @NewKey(3)
        @Nullable Duration summaryRetention,
    @Key("JSON Schema, as a string. A payload that does not match the schema counts as a failure.")
        @NewKey(3)
        @Nullable String schema,
    @Key(
            "A JSONata expression, like `temp > 30`. The rule processes only messages for which it is true.")
        @NewKey(3)
        @Nullable String condition,
    @Key("Fields computed from expressions. At most 20.") @NewKey(3) List<Computed> computed,
    @Key("Publishes the result as a new message. See [republishing.md](republishing.md).")
        @NewKey(3)
        @Nullable RepublishConfiguration republish,
    @Key(
            value =
                "Whether the rule is a [database](databases.md) that InfluxDB clients write to. A database has only `to`, `retention`, `summary-retention`, `retention-policy` and `alarms`.",
            defaultValue = "false")
        @NewKey(6)
        boolean database,
    @Key(
            "For a database: the name of its retention policy in InfluxDB, which queries and writes can then use as well as `autogen`.")
        @NewKey(7)
        @Nullable String retentionPolicy) {
  private static final int COMPUTED_MAX = 20;

  private static final int ALARMS_MAX = 20;

  public TelemetryRuleConfiguration {
    to = to.stream().distinct().toList();
    fields = List.copyOf(fields);
    alarms = List.copyOf(alarms);
    computed = List.copyOf(computed);
    filter = requireNonNullElse(filter, "");
    Violations violations = new Violations();
    if (database) {
      violations.require(
          to.contains(Rule.HISTORY), "to", "must include history, because the rule is a database");
      Map<String, Boolean> isSet = new TreeMap<>(layout.isSetByKey());
      isSet.put("filter", !filter.isEmpty());
      isSet.put("fields", !fields.isEmpty());
      isSet.put("other-fields", otherFields);
      isSet.put("time-field", timeField != null);
      isSet.put("time-unit", timeUnit != null);
      isSet.put("schema", schema != null);
      isSet.put("condition", condition != null);
      isSet.put("computed", !computed.isEmpty());
      isSet.put("republish", republish != null);
      isSet.forEach(
          (key, set) ->
              violations.require(
                  !set, key, "does not apply to a database, which reads no messages; remove it"));
    } else {
      violations.require(
          !filter.isEmpty(),
          "filter",
          "is missing; write a topic filter like plant/{site}/{machine}");
      violations.require(
          retentionPolicy == null, "retention-policy", "applies only to a database; remove it");
    }
    violations.require(
        retentionPolicy == null || retentionPolicy.matches("\\P{Cc}{1,255}"),
        "retention-policy",
        "must have 1 to 255 characters, and no control characters");
    try {
      var unused = new NamedFilter(filter);
    } catch (IllegalArgumentException e) {
      violations.add("filter", String.valueOf(e.getMessage()));
    }
    violations.require(
        !to.isEmpty() || republish != null,
        "to",
        "is empty; name a sink or history, or republish",
        "republish");
    if (summaryRetention != null) {
      violations.range(
          "summary-retention",
          summaryRetention,
          requireNonNullElse(retention, Duration.ofSeconds(1)),
          Units.NEVER);
    }
    violations.entries("computed", computed.size(), COMPUTED_MAX);
    List<String> computedNames = computed.stream().map(Computed::name).toList();
    checkUnique("computed.%d.name", computedNames, violations);
    if (retention != null) {
      violations.range("retention", retention, Duration.ofSeconds(1), Units.NEVER);
    }
    checkName("time-field", timeField, violations);
    violations.entries("fields", fields.size(), Rule.FIELDS_MAX);
    violations.entries("alarms", alarms.size(), ALARMS_MAX);
    List<String> storedNames = fields.stream().map(Field::storedName).toList();
    checkUnique(
        "fields.%d.from", fields.stream().map(one -> one.unique(one.from)).toList(), violations);
    checkUnique(
        "fields.%d.name",
        fields.stream().map(one -> one.unique(one.storedName())).toList(), violations);
    checkUnique("alarms.%d.name", alarms.stream().map(Alarm::name).toList(), violations);
    for (int i = 0; i < alarms.size(); i++) {
      String field = alarms.get(i).field();
      violations.require(
          field == null
              || storedNames.isEmpty()
              || otherFields
              || storedNames.contains(field)
              || computedNames.contains(field),
          "alarms." + i + ".field",
          "is '%s', but the rule stores no field with this name".formatted(field));
    }
    violations.throwIfAny();
  }

  /// Returns the topic filter. It is empty if the rule has `database: true`, because such a rule
  /// gets its points from InfluxDB clients instead of from MQTT messages.
  @Override
  public String filter() {
    return requireNonNull(filter);
  }

  /// Validates the settings that only a payload library can parse, such as schemas and expressions.
  ///
  /// @param prefix the prefix for the keys in violations
  public void check(Libraries libraries, String prefix, Violations violations) {
    violations.require(
        !(libraries instanceof NoLibraries)
            || !Set.of(Format.CBOR, Format.MSGPACK).contains(layout.format()),
        prefix + "format",
        NoLibraries.MISSING);
    check(
        prefix + "proto",
        layout.proto(),
        text -> libraries.protobuf(text, layout.protoMessage()),
        violations);
    check(prefix + "schema", schema, libraries::schema, violations);
    check(prefix + "condition", condition, libraries::expression, violations);
    check(
        prefix + "republish.payload",
        republish == null ? null : republish.payload(),
        libraries::expression,
        violations);
    for (int i = 0; i < computed.size(); i++) {
      check(
          prefix + "computed." + i + ".expression",
          computed.get(i).expression,
          libraries::expression,
          violations);
    }
  }

  private static void check(
      String key, @Nullable String text, Consumer<String> parser, Violations violations) {
    if (text != null) {
      violations.parses(key, () -> parser.accept(text));
    }
  }

  public Rule rule(String name) {
    Map<String, Object> values = RecordComponents.of(this);
    values.put("name", name);
    values.put("fields", fields.stream().map(Field::mapping).toList());
    values.put("alarms", alarms.stream().map(Alarm::condition).toList());
    values.put("layout", layout.layout());
    if (timeUnit != null) {
      values.put("timeUnit", timeUnit.unit);
    }
    return RecordComponents.construct(Rule.class, key -> values.get(key.getName()));
  }

  static void checkName(String key, @Nullable String name, Violations violations) {
    violations.require(
        name == null || Rule.isName(name),
        key,
        "must have 1 to %d characters, and no control characters".formatted(Rule.NAME_MAX));
  }

  private static void checkUnique(String key, List<String> names, Violations violations) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < names.size(); i++) {
      violations.require(
          seen.add(names.get(i)),
          key.formatted(i),
          "is '%s', which an earlier entry already has".formatted(names.get(i)));
    }
  }

  /// The unit of a timestamp in a payload.
  public enum Unit {
    S(TimeUnit.SECONDS),
    MS(TimeUnit.MILLISECONDS),
    US(TimeUnit.MICROSECONDS),
    NS(TimeUnit.NANOSECONDS);

    private final TimeUnit unit;

    Unit(TimeUnit unit) {
      this.unit = unit;
    }
  }

  /// An entry of a data rule's `fields` list, which says how to store one field of the payload.
  public record Field(
      @Key(
              "Field name in the payload, like `ENERGY.Power`. The name of an object selects all values in that object.")
          String from,
      @Key("Name to store the field under. Default: its name in the payload.")
          @Nullable String name,
      @Key(value = "Factor to multiply the value by.", defaultValue = "1") double scale,
      @Key(value = "Offset to add after scaling.", defaultValue = "0") double offset,
      @Key(value = "Type to convert the values to.", defaultValue = "auto") @NewKey(3)
          Rule.Type type,
      @Key("Maps strings to numbers, like `[ON=1, OFF=0]`. Case-insensitive.") @NewKey(3)
          List<String> map,
      @Key("Unit shown with the value in charts and alarms, like `°C`.") @NewKey(3)
          @Nullable String unit,
      @Key(
              "A [Jinja template](discovery.md#templates) that computes the value, like `{{ value_json.t"
                  + " / 10 }}`. With a template, `from` is a topic filter, and entries for different topics"
                  + " can share a `name`. If `map` is set, results that it does not list are skipped.")
          @NewKey(4)
          @Nullable String template) {
    public Field {
      map = List.copyOf(map);
      Violations violations = new Violations();
      checkName("from", from, violations);
      checkName("unit", unit, violations);
      if (template != null) {
        violations.parses("template", () -> new Template(template));
        violations.require(
            Topics.problemWithFilter(from) == null,
            "from",
            "must be a topic filter, because the field has a template; # matches all topics of the rule");
        violations.require(name != null, "name", "is missing; a field with a template needs one");
      }
      for (String entry : map) {
        violations.require(
            entry.matches(".*\\S *= *[-+]?\\d{1,15}(\\.\\d{1,15})?"),
            "map",
            "has '%s'; write each entry like ON=1".formatted(entry));
      }
      violations.require(
          type != Rule.Type.TEXT || (map.isEmpty() && scale == 1 && offset == 0),
          "type",
          "is text, which does not support scale, offset or map");
      checkName("name", name, violations);
      violations.throwIfAny();
    }

    /// Returns the value to compare when checking a data rule's fields for duplicates. Normally
    /// this is `key`, which is either the field's name in the payload or the name under which it is
    /// stored. A field with a template is a duplicate only if both names are the same as another
    /// field's.
    private String unique(String key) {
      return template == null ? key : name + " of " + from;
    }

    private String storedName() {
      return requireNonNullElse(name, from);
    }

    Rule.Mapping mapping() {
      Map<String, Double> numbers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      for (String entry : map) {
        int sign = entry.lastIndexOf('=');
        numbers.put(
            entry.substring(0, sign).strip(), Double.parseDouble(entry.substring(sign + 1)));
      }
      Map<String, Object> values = RecordComponents.of(this);
      values.put("name", storedName());
      values.put("map", numbers);
      return RecordComponents.construct(Rule.Mapping.class, key -> values.get(key.getName()));
    }
  }

  /// An entry of a data rule's `computed` list: a field whose value is calculated by an expression.
  public record Computed(
      @Key("Name to store the field under.") String name,
      @Key("A JSONata expression, like `volts * amperes`.") String expression) {
    public Computed {
      Violations violations = new Violations();
      checkName("name", name, violations);
      violations.throwIfAny();
    }
  }

  /// An entry of `alarms`.
  public record Alarm(
      @Key("The name that operators see.") String name,
      @Key("The stored name of the field to watch. With `silence`, the default is any field.")
          @Nullable String field,
      @Key("Watch only series that have all these tags, in the form `site:lyon`.")
          List<String> tags,
      @Key("Raise the alarm if the value is above this threshold.") @Nullable Double above,
      @Key("Raise the alarm if the value is below this threshold.") @Nullable Double below,
      @Key(
              value =
                  "How long the value must stay above or below the threshold, or the device offline.",
              defaultValue = "0s")
          Duration duration,
      @Key(
              "Raise the alarm if a series has no value for this long. Cannot be combined with `above`"
                  + " or `below`.")
          @Nullable Duration silence,
      @Key("The [channels](notifications.md) to notify about this alarm.") @NewKey(3)
          List<String> channels,
      @Key(
              "How far the value must move back past the `above` or `below` threshold before the alarm clears.")
          @NewKey(4)
          @Nullable Double hysteresis,
      @Key(
              value =
                  "Raise the alarm if a [device](discovery.md) that the rule records is offline. Cannot be"
                      + " combined with `field`, a threshold or `silence`.",
              defaultValue = "false")
          @NewKey(9)
          boolean offline,
      @Key(
              "Send a [reminder](notifications.md#reminders) at this interval until the alarm is acknowledged"
                  + " or over. At least `1m`.")
          @NewKey(9)
          @Nullable Duration repeat) {
    private static final Duration LONGEST = Duration.ofDays(365);

    public Alarm {
      channels = List.copyOf(channels);
      tags = List.copyOf(tags);
      Violations violations = new Violations();
      checkName("name", name, violations);
      checkName("field", field, violations);
      Set<String> names = new HashSet<>();
      for (String tag : tags) {
        violations.require(
            tag.matches("[^:]+:.+") && names.add(tag.split(":", 2)[0]),
            "tags",
            "has '%s'; write each tag once, like site:lyon".formatted(tag));
      }
      violations.range("duration", duration, Duration.ZERO, LONGEST);
      if (hysteresis != null) {
        violations.require(silence == null, "hysteresis", "needs above or below, not silence");
        violations.require(
            hysteresis >= 0 && (above == null || below == null || hysteresis <= above - below),
            "hysteresis",
            "must be at least 0, and at most the distance between below and above");
      }
      if (repeat != null) {
        violations.range("repeat", repeat, Duration.ofMinutes(1), LONGEST);
      }
      if (offline) {
        violations.require(
            field == null
                && above == null
                && below == null
                && hysteresis == null
                && silence == null,
            "offline",
            "cannot be combined with field, above, below, hysteresis or silence; add a second alarm");
      } else if (silence != null) {
        violations.range("silence", silence, Duration.ofSeconds(1), LONGEST);
        violations.require(
            above == null && below == null && duration.isZero(),
            "silence",
            "cannot be combined with a threshold or its duration; add a second alarm");
      } else if (above == null && below == null) {
        violations.add(
            "above",
            "is missing; an alarm needs above, below, silence or offline",
            "below",
            "silence",
            "offline");
      } else {
        violations.require(field != null, "field", "is missing; name the field to watch");
        violations.require(
            above == null || below == null || below <= above,
            "below",
            "is greater than above, so every value would raise the alarm");
      }
      violations.throwIfAny();
    }

    Rule.Condition condition() {
      Map<String, Object> values = RecordComponents.of(this);
      values.put(
          "tags",
          tags.stream()
              .map(tag -> tag.split(":", 2))
              .collect(Collectors.toUnmodifiableMap(tag -> tag[0], tag -> tag[1])));
      return RecordComponents.construct(Rule.Condition.class, key -> values.get(key.getName()));
    }
  }
}
