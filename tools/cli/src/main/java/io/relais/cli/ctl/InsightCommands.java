package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Overview;
import io.relais.api.SessionRelease;
import io.relais.api.TopicMetricsRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/// The commands for monitoring: metrics, slow subscribers, topics, sessions, delayed messages and
/// alarms.
final class InsightCommands {
  private static final String SLOW = "/api/v1/slow-subscribers";
  private static final String COUNTS = "/api/v1/topic-metrics";

  private InsightCommands() {}

  @Command(
      name = "slow-subscribers",
      mixinStandardHelpOptions = true,
      description = "Lists slow subscribers, slowest first.")
  static final class SlowSubscribers implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = "--by",
        paramLabel = "WHAT",
        description = "Sort by latency (default) or by queue growth.")
    @Nullable String by;

    @Override
    public Integer call() throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("by", by);
      return options.list(
          SLOW,
          query,
          Lists.ALL,
          "clientId",
          "latencyMillis",
          "times",
          "queuedMessages",
          "inFlightMessages",
          "queueGrowth",
          "topic");
    }

    @Command(
        name = "clear",
        mixinStandardHelpOptions = true,
        description = "Clears the list of slow subscribers.")
    int clear(@Mixin ApiOptions apiOptions) throws IOException {
      return apiOptions.run(
          api -> {
            api.call("DELETE", SLOW, null);
            apiOptions.printText("cleared");
          });
    }
  }

  @Command(
      name = "topic-metrics",
      mixinStandardHelpOptions = true,
      description = "Lists, adds and removes per-topic message counters.")
  static final class Counts implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          COUNTS,
          Map.of(),
          Lists.ALL,
          "filter",
          "messagesIn",
          "messagesOut",
          "messagesDropped",
          "bytesIn",
          "bytesOut",
          "messagesInPerSecond",
          "messagesOutPerSecond");
    }

    @Command(
        name = "add",
        mixinStandardHelpOptions = true,
        description = "Starts counting the messages that match a topic filter.")
    int add(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "FILTER", description = "A topic or topic filter.") String filter)
        throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode created =
                api.call("POST", COUNTS, new TopicMetricsRequest(filter), JsonNode.class);
            apiOptions.printResult(created, "counting from now on");
          });
    }

    @Command(
        name = "remove",
        mixinStandardHelpOptions = true,
        description = "Stops counting messages for a topic filter.")
    int remove(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "FILTER", description = "Topic filter, as you added it.")
            String filter)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call("DELETE", ApiClient.path(COUNTS + "/{}", Map.of(), filter), null);
            apiOptions.printText("removed");
          });
    }
  }

  @Command(
      name = "topics",
      mixinStandardHelpOptions = true,
      description = "Lists the topic filters that clients have subscribed to.")
  static final class Topics implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = {"-f", "--filter"},
        paramLabel = "TEXT",
        description = "Only filters that contain this text.")
    @Nullable String filter;

    @Option(
        names = {"-t", "--topic"},
        paramLabel = "TOPIC",
        description = "Only filters that match this topic.")
    @Nullable String topic;

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("filter", filter);
      query.put("topic", topic);
      return options.list("/api/v1/topics", query, limit.most, "subscribers", "kept", "filter");
    }
  }

  @Command(
      name = "delayed",
      mixinStandardHelpOptions = true,
      description = "Lists and removes delayed messages.")
  static final class Delayed implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/delayed", Map.of(), limit.most, "id", "dueAt", "topic", "qos", "payload");
    }

    @Command(
        name = "remove",
        mixinStandardHelpOptions = true,
        description = "Removes a delayed message, so that it is not published.")
    int remove(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "ID", description = "ID of the message.") String id)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call("DELETE", ApiClient.path("/api/v1/delayed/{}", Map.of(), id), null);
            apiOptions.printText("removed");
          });
    }
  }

  @Command(
      name = "sessions",
      mixinStandardHelpOptions = true,
      description = "Lists stored sessions, and releases them from their owners.")
  static final class Sessions implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = "--connected",
        arity = "1",
        paramLabel = "true|false",
        description =
            "Only sessions whose client is connected, or only those whose client is offline.")
    @Nullable Boolean connected;

    @Option(
        names = {"-f", "--filter"},
        paramLabel = "TEXT",
        description = "Only sessions whose client ID contains this text.")
    @Nullable String filter;

    @Option(
        names = "--owner",
        paramLabel = "USER",
        description = "Only sessions that belong to this user.")
    @Nullable String owner;

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("connected", connected);
      query.put("owner", owner);
      query.put("filter", filter);
      return options.list(
          "/api/v1/sessions",
          query,
          limit.most,
          "clientId",
          "connected",
          "endsAt",
          "subscriptions",
          "queuedMessages",
          "queuedBytes",
          "will",
          "owner");
    }

    @Command(
        name = "release",
        mixinStandardHelpOptions = true,
        description =
            "Releases a session from its owner, so that the next client with its ID gets it. Keeps the queue.")
    int release(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "ID", description = "Client ID of the session.") String id)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call("DELETE", ApiClient.path("/api/v1/sessions/{}/owner", Map.of(), id), null);
            apiOptions.printText("released");
          });
    }

    @Command(
        name = "release-all",
        mixinStandardHelpOptions = true,
        description = "Releases all sessions of a user. Keeps their queues.")
    int releaseAll(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "USER", description = "Owner of the sessions.") String user)
        throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode result =
                api.call(
                    "POST", "/api/v1/sessions/release", new SessionRelease(user), JsonNode.class);
            apiOptions.printResult(
                result, "Sessions released: " + result.get("sessions").intValue());
          });
    }
  }

  @Command(
      name = "alarms",
      mixinStandardHelpOptions = true,
      description = "Lists the active alarms.")
  static final class Alarms implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/alarms",
          Map.of(),
          Lists.ALL,
          "raisedAt",
          "severity",
          "name",
          "subject",
          "message");
    }

    @Command(
        name = "history",
        mixinStandardHelpOptions = true,
        description = "Lists active and past alarms, newest first.")
    int history(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = {"-n", "--limit"},
                paramLabel = "N",
                defaultValue = "100",
                description = "Maximum number of alarms. Default: ${DEFAULT-VALUE}.")
            int limit)
        throws IOException {
      return apiOptions.list(
          "/api/v1/alarms/history",
          Map.of(),
          limit,
          "raisedAt",
          "clearedAt",
          "severity",
          "name",
          "subject",
          "message");
    }
  }

  @Command(
      name = "metrics",
      mixinStandardHelpOptions = true,
      description = "Shows the metrics of the node, or of the whole cluster.")
  static final class Metrics implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.run(
          api -> {
            JsonNode all = api.call("GET", "/api/v1/metrics", null, JsonNode.class);
            if (options.json) {
              options.print(all);
            } else {
              options.print(rows(all), "name", "value", "perSecond");
            }
          });
    }

    private static ArrayNode rows(JsonNode all) {
      Overview now = io.relais.api.Json.MAPPER.convertValue(all, Overview.class);
      ArrayNode rows = io.relais.api.Json.MAPPER.createArrayNode();
      new TreeMap<>(now.counters())
          .forEach(
              (name, count) ->
                  rows.addObject()
                      .put("name", name)
                      .put("value", Long.toString(count))
                      .put("perSecond", rounded(now.rates().getOrDefault(name, 0.0))));
      new TreeMap<>(now.gauges())
          .forEach(
              (name, value) -> rows.addObject().put("name", name).put("value", rounded(value)));
      return rows;
    }

    private static String rounded(double value) {
      return new java.math.BigDecimal(value)
          .setScale(1, java.math.RoundingMode.HALF_UP)
          .toPlainString();
    }
  }
}
