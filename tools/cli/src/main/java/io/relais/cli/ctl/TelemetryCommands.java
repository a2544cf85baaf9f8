package io.relais.cli.ctl;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.ApiClient;
import io.relais.api.Encoding;
import io.relais.api.ProposalRequest;
import io.relais.api.RuleSamples;
import java.io.IOException;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The commands for data rules, which convert MQTT messages into time series data points.
@Command(
    name = "data-rules",
    aliases = "telemetry",
    mixinStandardHelpOptions = true,
    description = "Lists and changes data rules, which store and republish values from messages.")
final class TelemetryCommands implements Callable<Integer> {
  private static final String RULES = "/api/v1/rules";

  @Mixin ApiOptions options = new ApiOptions();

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
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "NAME", description = "Name of the rule.") String name)
      throws IOException {
    return apiOptions.run(
        api ->
            apiOptions.print(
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
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "NAME", description = "Name of the rule.") String name)
      throws IOException {
    return apiOptions.list(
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
      description = "Creates a rule, or replaces it entirely.")
  int set(
      @Mixin ApiOptions apiOptions,
      @Mixin RuleOptions definition,
      @Parameters(paramLabel = "NAME", description = "Name of the rule and of its measurement.")
          String name)
      throws IOException {
    JsonNode rule = definition.json(apiOptions);
    return apiOptions.run(
        api -> {
          api.call("PUT", path(name), rule);
          apiOptions.printText("saved");
          RetentionWarnings.print(apiOptions, api);
        });
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a rule. Its history is kept until it expires.")
  int remove(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "NAME", description = "Name of the rule.") String name)
      throws IOException {
    return apiOptions.run(
        api -> {
          api.call("DELETE", path(name), null);
          apiOptions.printText("removed");
        });
  }

  @Command(
      name = "try",
      mixinStandardHelpOptions = true,
      description = "Shows what a rule would store and publish for a message. Changes nothing.")
  int preview(
      @Mixin ApiOptions apiOptions,
      @Mixin RuleOptions definition,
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
          String payload,
      @Option(names = "--base64", description = "The payload is in Base64.") boolean base64)
      throws IOException {
    var samples =
        Map.of(
            "rule",
            definition.json(apiOptions),
            "messages",
            List.of(new RuleSamples.Sample(topic, payload, base64 ? Encoding.BASE64 : null)));
    return apiOptions.run(
        api -> {
          JsonNode preview = api.call("POST", RULES + "/preview", samples, JsonNode.class).get(0);
          if (!preview.get("matches").booleanValue()) {
            throw new IOException("The filter does not match the topic '" + topic + "'");
          }
          if (preview.hasNonNull("error")) {
            throw new IOException(preview.get("error").stringValue());
          }
          print(preview, apiOptions);
        });
  }

  private static void print(JsonNode preview, ApiOptions apiOptions) {
    if (preview.has("skipped") || preview.has("warning")) {
      apiOptions.warn(preview.path("warning").asString("the message does not meet the condition"));
    }
    if (preview.has("published") && apiOptions.json) {
      apiOptions.print(preview);
      return;
    }
    if (!preview.has("published") || !preview.get("rows").isEmpty()) {
      apiOptions.print(preview.get("rows"), "time", "tags", "fields");
    }
    if (preview.has("published")) {
      apiOptions.print(preview.get("published"), "topic", "payload");
    }
  }

  @Command(
      name = "propose",
      mixinStandardHelpOptions = true,
      description =
          "Proposes a rule for storing the given messages, as JSON for 'set --file'. Changes nothing.")
  int propose(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = {"-t", "--topic"},
              paramLabel = "TOPIC",
              description = "One topic for all payloads, or one for each.",
              required = true)
          List<String> topics,
      @Option(
              names = {"-m", "--message"},
              paramLabel = "PAYLOAD",
              description = "Payload of a message. Repeatable.",
              required = true)
          List<String> payloads,
      @Option(names = "--base64", description = "The payloads are in Base64.") boolean base64,
      @Option(
              names = "--yes",
              paramLabel = "QUESTION",
              description = "Answer yes to a question in the proposal. Repeatable.")
          @Nullable List<String> yes,
      @Option(
              names = "--no",
              paramLabel = "QUESTION",
              description = "Answer no to a question in the proposal.")
          @Nullable List<String> no)
      throws IOException {
    if (topics.size() != 1 && topics.size() != payloads.size()) {
      throw apiOptions.usageError("Give one topic for all payloads, or one for each");
    }
    List<RuleSamples.Sample> messages =
        IntStream.range(0, payloads.size())
            .mapToObj(
                i ->
                    new RuleSamples.Sample(
                        topics.get(i % topics.size()),
                        payloads.get(i),
                        base64 ? Encoding.BASE64 : null))
            .toList();
    var request = new ProposalRequest(messages, ZoneId.systemDefault().getId());
    apiOptions.json = true;
    return apiOptions.run(
        api -> {
          String path = RULES + "/proposal";
          for (String id : requireNonNullElse(yes, List.<String>of())) {
            path = ApiClient.path(path, Map.of("yes", id));
          }
          for (String id : requireNonNullElse(no, List.<String>of())) {
            path = ApiClient.path(path, Map.of("no", id));
          }
          JsonNode proposal = api.call("POST", path, request, JsonNode.class);
          apiOptions.print(proposal.get("rule"));
          for (JsonNode question : proposal.path("questions")) {
            boolean isYes = question.get("answer").booleanValue();
            apiOptions.warn(
                "%s This rule says %s. Otherwise use --%s '%s'"
                    .formatted(
                        question.get("text").asString(),
                        isYes ? "yes" : "no",
                        isYes ? "no" : "yes",
                        question.get("id").asString().replace("'", "'\\''")));
          }
        });
  }

  private static String path(String name) {
    return ApiClient.path(RULES + "/{}", Map.of(), name);
  }
}
