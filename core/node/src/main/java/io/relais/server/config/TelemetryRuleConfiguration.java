package io.relais.server.config;

import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.Rule;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An entry of `telemetry.rules`.
public record TelemetryRuleConfiguration(
    @Key(
            "Topic filter. Named levels become tags: `plant/{site}/{machine}`. The level `{field}` names the field. `+` and `#` give the tag `topic`.")
        String filter,
    @Key(value = "Where the points go: `history`, or names of sinks.", defaultValue = "history")
        List<String> to,
    @Key(
            "When the history deletes the points. `never` keeps them. Default: `telemetry.history.retention`.")
        @Nullable Duration retention,
    @Key("The fields to keep. Default: all. At most 200.") List<Field> fields,
    @Key(value = "Whether to also keep the fields that are not listed.", defaultValue = "false")
        boolean otherFields,
    @Key(
            "The field of the payload that has the time. Default: a point gets the time when its message arrived.")
        @Nullable String timeField,
    @Key("The unit of a time that is a number. Default: guessed from its size.")
        @Nullable Unit timeUnit,
    @Key("Alarms on values or on silence. At most 20.") List<Alarm> alarms) {

  private static final int ALARMS_MAX = 20;

  public TelemetryRuleConfiguration {
    to = to.stream().distinct().toList();
    fields = List.copyOf(fields);
    alarms = List.copyOf(alarms);
    Violations violations = new Violations();
    try {
      var _ = new NamedFilter(filter);
    } catch (IllegalArgumentException e) {
      violations.add("filter", String.valueOf(e.getMessage()));
    }
    violations.require(!to.isEmpty(), "to", "is empty; name a sink or history");
    if (retention != null) {
      violations.range("retention", retention, Duration.ofSeconds(1), LimitsConfiguration.NEVER);
    }
    checkName("time-field", timeField, violations);
    violations.entries("fields", fields.size(), Rule.FIELDS_MAX);
    violations.entries("alarms", alarms.size(), ALARMS_MAX);
    List<String> kept = fields.stream().map(field -> field.mapping().name()).toList();
    checkUnique("fields.%d.from", fields.stream().map(Field::from).toList(), violations);
    checkUnique("fields.%d.name", kept, violations);
    checkUnique("alarms.%d.name", alarms.stream().map(Alarm::name).toList(), violations);
    for (int i = 0; i < alarms.size(); i++) {
      String field = alarms.get(i).field();
      violations.require(
          field == null || kept.isEmpty() || otherFields || kept.contains(field),
          "alarms." + i + ".field",
          "is '%s', but the rule stores no field with this name".formatted(field));
    }
    violations.throwIfAny();
  }

  public Rule rule(String name) {
    return new Rule(
        name,
        filter,
        to,
        retention,
        fields.stream().map(Field::mapping).toList(),
        otherFields,
        timeField,
        timeUnit == null ? null : timeUnit.unit,
        alarms.stream().map(Alarm::condition).toList());
  }

  private static void checkName(String key, @Nullable String name, Violations violations) {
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

  /// The unit of a time in a payload.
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

  /// An entry of `fields`.
  public record Field(
      @Key("The name in the payload, like `ENERGY.Power`.") String from,
      @Key("The name to store. Default: the same.") @Nullable String name,
      @Key(value = "Multiplies the number.", defaultValue = "1") double scale,
      @Key(value = "Is added after scaling.", defaultValue = "0") double offset) {

    public Field {
      Violations violations = new Violations();
      checkName("from", from, violations);
      checkName("name", name, violations);
      violations.throwIfAny();
    }

    Rule.Mapping mapping() {
      return new Rule.Mapping(from, name == null ? from : name, scale, offset);
    }
  }

  /// An entry of `alarms`.
  public record Alarm(
      @Key("The name that operators see.") String name,
      @Key("The stored name of the field to watch. With `silence`, the default is any field.")
          @Nullable String field,
      @Key("Watch only series that have all these tags, each like `site:lyon`.") List<String> tags,
      @Key("Raise the alarm if the value is above this.") @Nullable Double above,
      @Key("Raise the alarm if the value is below this.") @Nullable Double below,
      @Key(value = "How long the value must stay above or below.", defaultValue = "0s")
          Duration duration,
      @Key(
              "Raise the alarm if a series has no value for this long. Not together with `above` or `below`.")
          @Nullable Duration silence) {

    private static final Duration LONGEST = Duration.ofDays(365);

    public Alarm {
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
      if (silence != null) {
        violations.range("silence", silence, Duration.ofSeconds(1), LONGEST);
        violations.require(
            above == null && below == null && duration.isZero(),
            "silence",
            "cannot be combined with a threshold or its duration; add a second alarm");
      } else if (above == null && below == null) {
        violations.add(
            "above", "is missing; an alarm needs above, below or silence", "below", "silence");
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
      return new Rule.Condition(
          name,
          field,
          tags.stream()
              .map(tag -> tag.split(":", 2))
              .collect(Collectors.toUnmodifiableMap(tag -> tag[0], tag -> tag[1])),
          above,
          below,
          duration,
          silence);
    }
  }
}
