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

/// The commands for the queues behind `$queue` subscriptions, and for the stored message streams
/// that clients can replay.
final class QueueCommands {
  private QueueCommands() {}

  @Command(
      name = "queues",
      mixinStandardHelpOptions = true,
      description = "Lists and deletes queues.")
  static final class Queues implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/queues",
          Map.of(),
          Lists.ALL,
          "name",
          "filter",
          "messages",
          "bytes",
          "consumers",
          "configured");
    }

    @Command(
        name = "delete",
        mixinStandardHelpOptions = true,
        description = "Deletes a queue with its messages, and disconnects its consumers.")
    int delete(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "NAME", description = "Name of the queue.") String name,
        @Option(
                names = "--filter",
                paramLabel = "FILTER",
                description = "Topic filter of the queue, if several queues have this name.")
            @Nullable String filter)
        throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("filter", filter);
      return apiOptions.run(
          api -> {
            api.call("DELETE", ApiClient.path("/api/v1/queues/{}", query, name), null);
            apiOptions.printText("deleted");
          });
    }
  }

  @Command(
      name = "streams",
      mixinStandardHelpOptions = true,
      description = "Lists the streams that clients can replay.")
  static final class Streams implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/streams",
          Map.of(),
          Lists.ALL,
          "name",
          "filter",
          "messages",
          "bytes",
          "firstOffset",
          "nextOffset",
          "consumers");
    }
  }
}
