package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// The commands for the messages that are kept for entries that are no longer configured.
@Command(
    name = "backlogs",
    mixinStandardHelpOptions = true,
    description = "Lists and deletes the messages that are kept for removed entries.")
final class BacklogCommands implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(
        "/api/v1/backlogs",
        Map.of(),
        Lists.ALL,
        "kind",
        "name",
        "destination",
        "filter",
        "messages",
        "bytes");
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description =
          "Discards the messages that are kept for an entry that has left the configuration.")
  int delete(
      @Mixin ApiOptions apiOptions,
      @Parameters(
              paramLabel = "KIND",
              description = "One of rule, sink, bridge, queue, stream and webhook.")
          String kind,
      @Parameters(paramLabel = "NAME", description = "Name of the entry.") String name,
      @Option(
              names = "--destination",
              paramLabel = "NAME",
              description = "Only the messages for this destination of a rule.")
          @Nullable String destination,
      @Option(
              names = "--filter",
              paramLabel = "FILTER",
              description = "Only the queue with this topic filter.")
          @Nullable String filter)
      throws IOException {
    Map<String, @Nullable Object> query = new HashMap<>();
    query.put("destination", destination);
    query.put("filter", filter);
    return apiOptions.run(
        api -> {
          JsonNode result =
              api.call(
                  "DELETE",
                  ApiClient.path("/api/v1/backlogs/{}/{}", query, kind, name),
                  null,
                  JsonNode.class);
          apiOptions.printResult(
              result, "discarded %d messages".formatted(result.get("messages").asLong()));
        });
  }
}
