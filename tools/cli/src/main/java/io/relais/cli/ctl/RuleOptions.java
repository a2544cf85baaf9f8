package io.relais.cli.ctl;

import io.relais.api.Json;
import io.relais.formats.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The options that define a data rule. The user can give the rule's settings on the command line,
/// in a file, or both.
final class RuleOptions {
  private static final long NEVER_SECONDS = 0xFFFF_FFFFL;

  @Option(
      names = "--filter",
      paramLabel = "FILTER",
      description = "Topics to read, like 'plant/{site}/{machine}'.")
  @Nullable String filter;

  @Option(
      names = "--database",
      description = "Make it a database that InfluxDB clients write to. It has no filter.")
  @Nullable Boolean database;

  @Option(
      names = "--retention-policy",
      paramLabel = "NAME",
      description = "With --database: accept this name of a retention policy as well as autogen.")
  @Nullable String retentionPolicy;

  @Option(
      names = "--to",
      paramLabel = "SINK",
      description = "Sinks to write points to. Default: history, or none with --republish.",
      split = ",")
  @Nullable List<String> to;

  @Option(
      names = "--retention",
      paramLabel = "DURATION",
      description = "How long the history keeps points, like 365d. Use 'never' to disable expiry.")
  @Nullable String retention;

  @Option(
      names = "--field",
      paramLabel = "FROM[=NAME]",
      description = "Keep this field, and optionally rename it. Repeatable. Default: all fields.")
  List<String> fields = new ArrayList<>();

  @Option(
      names = "--time-field",
      paramLabel = "FIELD",
      description = "Take the time from this field of the payload.")
  @Nullable String timeField;

  @Option(
      names = "--time-unit",
      paramLabel = "UNIT",
      description = "s, ms, us or ns. Default: detected automatically.")
  @Nullable String timeUnit;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "Time zone for timestamps without an offset, like Europe/Paris.")
  @Nullable String timeZone;

  @Option(
      names = "--summary-retention",
      paramLabel = "DURATION",
      description =
          "How long the history keeps summaries, like 3650d. Use 'never' to disable expiry.")
  @Nullable String summaryRetention;

  @Option(
      names = "--tag",
      paramLabel = "FIELD",
      description = "Make this field of the payload a tag. Repeatable.")
  @Nullable List<String> tags;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "Payload format, like cbor, msgpack, senml, pairs or text. Default: auto.")
  @Nullable String format;

  @Option(
      names = "--proto",
      paramLabel = "FILE",
      description = "Read Protobuf with this .proto file.")
  @Nullable Path proto;

  @Option(
      names = "--proto-message",
      paramLabel = "NAME",
      description = "Message type in the .proto file.")
  @Nullable String protoMessage;

  @Option(
      names = "--schema",
      paramLabel = "FILE",
      description = "Payloads must match this JSON Schema.")
  @Nullable Path schema;

  @Option(
      names = "--condition",
      paramLabel = "EXPRESSION",
      description = "Process only messages that meet this condition, like 'temp > 30'.")
  @Nullable String condition;

  @Option(
      names = "--republish",
      paramLabel = "TOPIC",
      description = "Publish the result to this topic, like 'home/{device}'.")
  @Nullable String topic;

  @Option(names = "--split", description = "Republish each value on its own topic.")
  @Nullable Boolean split;

  @Option(
      names = "--payload",
      paramLabel = "EXPRESSION",
      description = "Republish the result of this JSONata expression.")
  @Nullable String payload;

  @Option(names = "--add-time", description = "Republish with the time of arrival.")
  @Nullable Boolean addTime;

  @Option(names = "--add-publisher", description = "Republish with the client ID of the publisher.")
  @Nullable Boolean addPublisher;

  @Option(names = "--on-change", description = "Republish only what has changed.")
  @Nullable Boolean onChange;

  @Option(
      names = "--throttle",
      paramLabel = "DURATION",
      description = "Republish at most once per interval on each topic.")
  @Nullable String throttle;

  @Option(
      names = "--expiry",
      paramLabel = "DURATION",
      description = "Let republished messages expire after this time.")
  @Nullable String expiry;

  @Option(names = "--qos", paramLabel = "QOS", description = "Republish with this QoS.")
  @Nullable Integer qos;

  @Option(names = "--retain", description = "Republish as retained messages.")
  @Nullable Boolean retain;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "The rule as JSON, as 'show --json' prints it. Other options override it.")
  @Nullable Path file;

  JsonNode json(ApiOptions apiOptions) throws IOException {
    if (filter == null && database == null && file == null) {
      throw apiOptions.usageError("Add --filter, --database or --file");
    }
    ObjectNode rule = file == null ? Json.MAPPER.createObjectNode() : JsonFile.object(file);
    override(rule, "filter", filter);
    override(rule, "database", database);
    override(rule, "retentionPolicy", retentionPolicy);
    override(rule, "to", to);
    override(rule, "timeField", timeField);
    override(rule, "timeUnit", timeUnit);
    override(rule, "timeZone", timeZone);
    override(rule, "tags", tags);
    override(rule, "format", format);
    override(rule, "protoMessage", protoMessage);
    override(rule, "condition", condition);
    override(rule, "proto", proto == null ? null : SavedText.read(proto));
    override(rule, "schema", schema == null ? null : JsonFile.object(schema));
    override(rule, "retentionSeconds", seconds(apiOptions, "--retention", retention));
    override(
        rule,
        "summaryRetentionSeconds",
        seconds(apiOptions, "--summary-retention", summaryRetention));
    addRepublish(rule, apiOptions);
    if (!fields.isEmpty()) {
      ArrayNode list = rule.putArray("fields");
      for (String field : fields) {
        String[] names = field.split("=", 2);
        list.addObject().put("from", names[0]).put("name", names[names.length - 1]);
      }
    }
    return rule;
  }

  private void addRepublish(ObjectNode rule, ApiOptions apiOptions) {
    ObjectNode given = Json.MAPPER.createObjectNode();
    override(given, "topic", topic);
    override(given, "split", split);
    override(given, "payload", payload);
    override(given, "addTime", addTime);
    override(given, "addPublisher", addPublisher);
    override(given, "onChange", onChange);
    override(given, "qos", qos);
    override(given, "retain", retain);
    override(given, "throttleSeconds", seconds(apiOptions, "--throttle", throttle));
    override(given, "expirySeconds", seconds(apiOptions, "--expiry", expiry));
    if (rule.path("republish") instanceof ObjectNode before) {
      before.setAll(given);
    } else if (topic != null) {
      rule.set("republish", given);
    } else if (!given.isEmpty()) {
      throw apiOptions.usageError("Add --republish TOPIC");
    }
    if (topic != null && file == null && to == null) {
      rule.putArray("to");
    }
  }

  private static @Nullable Long seconds(
      ApiOptions apiOptions, String option, @Nullable String time) {
    if (time == null) {
      return null;
    }
    return time.equals("never") ? NEVER_SECONDS : apiOptions.duration(option, time).toSeconds();
  }

  private static void override(ObjectNode rule, String field, @Nullable Object value) {
    if (value != null) {
      rule.putPOJO(field, value);
    }
  }
}
