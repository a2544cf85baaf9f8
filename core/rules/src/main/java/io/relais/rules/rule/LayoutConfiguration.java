package io.relais.rules.rule;

import static io.relais.rules.rule.TelemetryRuleConfiguration.checkName;
import static java.util.Objects.requireNonNullElse;

import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a data rule that describe the layout of a payload.
public record LayoutConfiguration(
    @Key(value = "Payload format. See [payloads.md](payloads.md).", defaultValue = "auto")
        Format format,
    @Key("Contents of a `.proto` file, for Protobuf payloads.") @Nullable String proto,
    @Key("Message type in `proto`. Default: the message type that no other message contains.")
        @Nullable String protoMessage,
    @Key("Path to an array whose elements are processed as separate readings.")
        @Nullable String readings,
    @Key("Field whose value is used as the name of a reading.") @Nullable String nameField,
    @Key("Field that contains a reading's values. Other fields are not read as values.")
        @Nullable String valueField,
    @Key("Payload fields to store as tags, to distinguish devices.") List<String> tags,
    @Key("Fields or whole parts of the payload to ignore.") List<String> ignore,
    @Key("Time zone for timestamps without an offset, like `Europe/Paris`. Default: UTC.")
        @Nullable String timeZone,
    @Key("Timestamp format, like `dd/MM/yyyy HH:mm:ss`. Default: common formats are detected.")
        @Nullable String timeFormat,
    @Key(
            "Path through arrays and objects, like `{device}.*`. Use it instead of `readings`. See"
                + " [payloads.md](payloads.md#batches).")
        @NewKey(5)
        @Nullable String readingPath,
    @Key(
            "Decimal separator of numbers that are written as text. It decides whether `1,234` and"
                + " `1.234` have decimals. See [data-rules.md](data-rules.md#fields).")
        @NewKey(9)
        @Nullable Decimal decimal) {
  static final LayoutConfiguration DEFAULT =
      new LayoutConfiguration(
          Format.AUTO, null, null, null, null, null, List.of(), List.of(), null, null, null, null);

  public LayoutConfiguration {
    tags = List.copyOf(tags);
    ignore = List.copyOf(ignore);
    var violations = new Violations();
    violations.require(
        proto != null || (format != Format.PROTOBUF && protoMessage == null),
        "proto",
        "is missing; Protobuf needs the contents of a .proto file");
    violations.require(
        proto == null || format == Format.PROTOBUF || format == Format.AUTO,
        "format",
        "must be protobuf, because the rule has a .proto file");
    checkName("readings", readings, violations);
    checkName("reading-path", readingPath, violations);
    if (readingPath != null) {
      violations.parses("reading-path", () -> ReadingPath.parse(readingPath));
      violations.require(
          readings == null, "reading-path", "cannot be combined with readings; remove one of them");
    }
    checkName("name-field", nameField, violations);
    checkName("value-field", valueField, violations);
    violations.entries("tags", tags.size(), Points.TAGS_MAX);
    violations.entries("ignore", ignore.size(), Rule.FIELDS_MAX);
    tags.forEach(one -> checkName("tags", one, violations));
    ignore.forEach(one -> checkName("ignore", one, violations));
    violations.parses("time-zone", () -> PayloadTime.zone(requireNonNullElse(timeZone, "UTC")));
    violations.parses("time-format", () -> new PayloadTime(null, null, timeFormat));
    violations.throwIfAny();
  }

  /// For each key, whether it differs from its default.
  Map<String, Boolean> isSetByKey() {
    Map<String, Object> defaults = RecordComponents.of(DEFAULT);
    Map<String, Boolean> isSet = new HashMap<>();
    RecordComponents.of(this)
        .forEach(
            (name, value) ->
                isSet.put(
                    name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT),
                    !Objects.equals(value, defaults.get(name))));
    return isSet;
  }

  Layout layout() {
    Map<String, Object> values = RecordComponents.of(this);
    if (timeZone != null) {
      values.put("timeZone", PayloadTime.zone(timeZone));
    }
    return RecordComponents.construct(Layout.class, key -> values.get(key.getName()));
  }
}
