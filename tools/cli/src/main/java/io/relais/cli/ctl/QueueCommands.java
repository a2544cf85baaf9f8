package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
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
        name = "longest",
        mixinStandardHelpOptions = true,
        description =
            "Lists the 100 largest stored queues of sessions, bridges, shared groups and named"
                + " queues, and when they will be full.")
    int longest(@Mixin ApiOptions apiOptions) throws IOException {
      return apiOptions.list(
          "/api/v1/queues/longest",
          Map.of(),
          Lists.ALL,
          List.of("kind", "name", "messages", "bytes", "consumers", "oldestSeconds", "full"),
          List.of("fullAt", "filter", "tenant"));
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
            @Nullable String filter,
        @Option(
                names = "--share",
                description =
                    "Delete the queue and the stored subscriptions of the shared group NAME. No"
                        + " member may be connected.")
            boolean share)
        throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("filter", filter);
      query.put("share", share ? Boolean.TRUE : null);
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
