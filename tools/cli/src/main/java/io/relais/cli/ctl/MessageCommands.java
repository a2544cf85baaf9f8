package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.cli.text.Printable;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// The commands for publishing, subscribing and retained messages.
final class MessageCommands {
  private MessageCommands() {}

  @Command(
      name = "publish",
      mixinStandardHelpOptions = true,
      description = "Publishes a message. Access rules do not apply to it.")
  static final class Publish implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = {"-t", "--topic"},
        required = true,
        paramLabel = "TOPIC",
        description = "Topic.")
    String topic = "";

    @Option(
        names = {"-m", "--message"},
        paramLabel = "TEXT",
        description = "Payload. Default: none.")
    String message = "";

    @Option(
        names = {"-q", "--qos"},
        paramLabel = "QOS",
        description = "0, 1 or 2. Default: 0.")
    int qos;

    @Option(
        names = {"-r", "--retain"},
        description = "Set the retain flag.")
    boolean retain;

    @Override
    public Integer call() throws IOException {
      Map<String, Object> body = new LinkedHashMap<>();
      body.put("topic", topic);
      body.put("payload", message);
      body.put("qos", qos);
      body.put("retain", retain);
      return options.run(api -> options.print(api.call("POST", "/api/v1/publish", body)));
    }
  }

  @Command(
      name = "subscribe",
      mixinStandardHelpOptions = true,
      description = "Prints messages as they arrive, until Ctrl-C.")
  static final class Subscribe implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Parameters(paramLabel = "FILTER", description = "Topic filter.")
    String filter = "";

    @Override
    public Integer call() throws IOException {
      return options.run(
          api ->
              options.follow(
                  api, ApiClient.path("/api/v1/subscribe", Map.of("filter", filter)), this::print));
    }

    private void print(String kind, String data) {
      JsonNode event = Json.MAPPER.readTree(data);
      if (options.json) {
        options.println(data);
      } else if (kind.equals("message")) {
        options.printText(
            Printable.line(
                event.get("topic").stringValue() + " " + event.get("payload").stringValue()));
      } else {
        options.printText(kind + " " + data);
      }
    }
  }

  @Command(
      name = "retained",
      mixinStandardHelpOptions = true,
      description = "Lists and removes retained messages.")
  static final class RetainedMessages implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = {"-f", "--filter"},
        paramLabel = "FILTER",
        description =
            "Topic filter. Default: #, which leaves out topics that begin with a dollar sign.")
    @Nullable String filter;

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("filter", filter);
      return options.list(
          "/api/v1/retained", query, limit.most, "topic", "qos", "storedAt", "payload");
    }

    @Command(
        name = "remove",
        mixinStandardHelpOptions = true,
        description = "Removes the retained message of a topic, or all that match a filter.")
    int remove(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--all",
                description = "Treat the argument as a topic filter, for example 'plant/#'.")
            boolean all,
        @Parameters(paramLabel = "TOPIC", description = "Topic.") String topic)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, String> query = Map.of(all ? "filter" : "topic", topic);
            api.call("DELETE", ApiClient.path("/api/v1/retained", query), null);
            apiOptions.printText("removed");
          });
    }
  }
}
