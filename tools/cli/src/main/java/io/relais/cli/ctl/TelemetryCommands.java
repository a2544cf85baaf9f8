package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.api.RuleSamples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Data rules, which turn messages into points.
@Command(
    name = "data-rules",
    aliases = "telemetry",
    mixinStandardHelpOptions = true,
    description = "Lists and changes data rules, which store values from messages.")
final class TelemetryCommands implements Callable<Integer> {
  private static final String RULES = "/api/v1/rules";
  private static final long NEVER_SECONDS = 0xFFFF_FFFFL;

  @Mixin ApiOptions options = new ApiOptions();

  /// A rule from a file, from options, or from both.
  static final class Definition {
    @Option(
        names = "--filter",
        paramLabel = "FILTER",
        description = "Topics to read, like 'plant/{site}/{machine}'.")
    @Nullable String filter;

    @Option(
        names = "--to",
        paramLabel = "SINK",
        description = "Where the points go. Default: history.",
        split = ",")
    @Nullable List<String> to;

    @Option(
        names = "--retention",
        paramLabel = "DURATION",
        description = "When the history deletes points, like 365d, or never.")
    @Nullable String retention;

    @Option(
        names = "--field",
        paramLabel = "FROM[=NAME]",
        description = "Keep this field, and rename it. Repeatable. Default: all fields.")
    List<String> fields = new ArrayList<>();

    @Option(
        names = "--time-field",
        paramLabel = "FIELD",
        description = "Take the time from this field of the payload.")
    @Nullable String timeField;

    @Option(
        names = "--time-unit",
        paramLabel = "UNIT",
        description = "s, ms, us or ns. Default: guessed.")
    @Nullable String timeUnit;

    @Option(
        names = "--file",
        paramLabel = "FILE",
        description = "The rule as JSON, as 'show --json' prints it. Other options override it.")
    @Nullable Path file;

    JsonNode json(ApiOptions asked) throws IOException {
      if (filter == null && file == null) {
        throw asked.wrong("Add --filter or --file");
      }
      ObjectNode rule = file == null ? Json.MAPPER.createObjectNode() : JsonFile.object(file);
      override(rule, "filter", filter);
      override(rule, "to", to);
      override(rule, "timeField", timeField);
      override(rule, "timeUnit", timeUnit);
      if (retention != null) {
        rule.put(
            "retentionSeconds",
            retention.equals("never")
                ? NEVER_SECONDS
                : asked.duration("--retention", retention).toSeconds());
      }
      if (!fields.isEmpty()) {
        ArrayNode list = rule.putArray("fields");
        for (String field : fields) {
          String[] names = field.split("=", 2);
          list.addObject().put("from", names[0]).put("name", names[names.length - 1]);
        }
      }
      return rule;
    }

    private static void override(ObjectNode rule, String field, @Nullable Object value) {
      if (value != null) {
        rule.putPOJO(field, value);
      }
    }
  }

  @Override
  public Integer call() throws IOException {
    return options.run(
        api -> {
          ArrayNode rules = Lists.all(api, RULES, Map.of());
          if (!options.json) {
            rules.forEach(rule -> ((ObjectNode) rule).setAll((ObjectNode) rule.get("definition")));
          }
          options.print(
              rules,
              "name",
              "filter",
              "to",
              "received",
              "written",
              "failed",
              "backlog",
              "lost",
              "lastErrorAt",
              "lastError");
        });
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Shows the definition of a rule.")
  int show(
      @Mixin ApiOptions asked,
      @Parameters(paramLabel = "NAME", description = "Name of the rule.") String name)
      throws IOException {
    return asked.run(
        api ->
            asked.print(
                Lists.all(api, RULES, Map.of())
                    .valueStream()
                    .filter(rule -> rule.get("name").stringValue().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException("There is no rule '" + name + "'"))
                    .get("definition")));
  }

  @Command(
      name = "failures",
      mixinStandardHelpOptions = true,
      description = "Shows the last messages that a rule could not read.")
  int failures(
      @Mixin ApiOptions asked,
      @Parameters(paramLabel = "NAME", description = "Name of the rule.") String name)
      throws IOException {
    return asked.list(
        path(name) + "/failures",
        Map.of(),
        Lists.ALL,
        "time",
        "topic",
        "payload",
        "reason",
        "detail");
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Creates a rule, or replaces all of it.")
  int set(
      @Mixin ApiOptions asked,
      @Mixin Definition definition,
      @Parameters(paramLabel = "NAME", description = "Name of the rule and of its measurement.")
          String name)
      throws IOException {
    JsonNode rule = definition.json(asked);
    return asked.run(
        api -> {
          api.call("PUT", path(name), rule);
          asked.say("saved");
        });
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a rule. Its history stays until it expires.")
  int remove(
      @Mixin ApiOptions asked,
      @Parameters(paramLabel = "NAME", description = "Name of the rule.") String name)
      throws IOException {
    return asked.run(
        api -> {
          api.call("DELETE", path(name), null);
          asked.say("removed");
        });
  }

  @Command(
      name = "try",
      mixinStandardHelpOptions = true,
      description = "Shows the points that a rule would read from a message. Changes nothing.")
  int preview(
      @Mixin ApiOptions asked,
      @Mixin Definition definition,
      @Option(
              names = {"-t", "--topic"},
              paramLabel = "TOPIC",
              description = "Topic of the message.",
              required = true)
          String topic,
      @Option(
              names = {"-m", "--message"},
              paramLabel = "PAYLOAD",
              description = "Payload of the message.",
              required = true)
          String payload)
      throws IOException {
    var samples =
        Map.of(
            "rule",
            definition.json(asked),
            "messages",
            List.of(new RuleSamples.Sample(topic, payload, null)));
    return asked.run(
        api -> {
          JsonNode preview = api.call("POST", RULES + "/preview", samples, JsonNode.class).get(0);
          if (!preview.get("matches").booleanValue()) {
            throw new IOException("The filter does not match the topic '" + topic + "'");
          }
          if (preview.hasNonNull("error")) {
            throw new IOException(preview.get("error").stringValue());
          }
          asked.print(preview.get("rows"), "time", "tags", "fields");
        });
  }

  private static String path(String name) {
    return ApiClient.path(RULES + "/{}", Map.of(), name);
  }
}
