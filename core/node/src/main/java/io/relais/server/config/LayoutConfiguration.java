package io.relais.server.config;

import static io.relais.server.config.TelemetryRuleConfiguration.checkName;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.released.Conversion;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.telemetry.rule.Format;
import io.relais.telemetry.rule.Layout;
import io.relais.telemetry.rule.PayloadTime;
import io.relais.telemetry.rule.Points;
import io.relais.telemetry.rule.ReadingPath;
import io.relais.telemetry.rule.Rule;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys of a data rule that say where things are in a payload.
public record LayoutConfiguration(
    @Key(value = "How payloads are written. See [payloads.md](payloads.md).", defaultValue = "auto")
        Format format,
    @Key("The text of a `.proto` file, for Protobuf.") @Nullable String proto,
    @Key("The message in `proto`. Default: the one that no other contains.")
        @Nullable String protoMessage,
    @Key("The path of an array whose elements are read one by one.") @Nullable String readings,
    @Key("The field whose text names the values of a reading.") @Nullable String nameField,
    @Key("The only field of a reading that has values.") @Nullable String valueField,
    @Key("Fields of the payload that become tags, because they tell devices apart.")
        List<String> tags,
    @Key("Fields or whole parts of the payload to leave out.") List<String> ignore,
    @Key("The zone of times without an offset, like `Europe/Paris`. Default: UTC.")
        @Nullable String timeZone,
    @Key("How times are written, like `dd/MM/yyyy HH:mm:ss`. Default: the usual spellings.")
        @Nullable String timeFormat,
    @Key(
            "In place of `readings`, a path through arrays and objects, like `{device}.*`. See [payloads.md](payloads.md#batches).")
        @NewKey(5)
        @Nullable String readingPath) {
  static final LayoutConfiguration DEFAULT =
      new LayoutConfiguration(
          Format.AUTO, null, null, null, null, null, List.of(), List.of(), null, null);

  public LayoutConfiguration {
    tags = List.copyOf(tags);
    ignore = List.copyOf(ignore);
    var violations = new Violations();
    violations.require(
        proto != null || (format != Format.PROTOBUF && protoMessage == null),
        "proto",
        "is missing; Protobuf needs the text of a .proto file");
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

  public LayoutConfiguration(
      Format format,
      @Nullable String proto,
      @Nullable String protoMessage,
      @Nullable String readings,
      @Nullable String nameField,
      @Nullable String valueField,
      List<String> tags,
      List<String> ignore,
      @Nullable String timeZone,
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

  Layout layout() {
    Map<String, Object> values = Conversion.components(this);
    if (timeZone != null) {
      values.put("timeZone", PayloadTime.zone(timeZone));
    }
    return Conversion.construct(Layout.class, key -> values.get(key.getName()));
  }
}
