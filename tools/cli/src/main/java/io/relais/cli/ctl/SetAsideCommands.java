package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.cli.text.EscapedLines;
import io.relais.cli.text.FileArguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// The commands for the messages that sinks, bridges and webhooks have set aside.
@Command(
    name = "set-aside",
    mixinStandardHelpOptions = true,
    description =
        "Lists the sinks, bridges and webhooks that have set refused or skipped messages aside.")
final class SetAsideCommands implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  /// The arguments that name a sink, bridge or webhook.
  static final class Destination {
    @Parameters(index = "0", paramLabel = "KIND", description = "One of sink, bridge and webhook.")
    String kind = "";

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "The name that 'relais ctl set-aside' shows.")
    String name = "";

    String path(String suffix, Map<String, ? extends @Nullable Object> query) {
      return ApiClient.path("/api/v1/set-aside/{}/{}" + suffix, query, kind, name);
    }
  }

  @Override
  public Integer call() throws IOException {
    return options.list(
        "/api/v1/set-aside",
        Map.of(),
        Lists.ALL,
        "kind",
        "name",
        "configured",
        "messages",
        "bytes",
        "lastId",
        "retrying",
        "reason");
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the set-aside messages of a destination, oldest first.")
  int list(@Mixin ApiOptions apiOptions, @Mixin Destination destination, @Mixin Limit limit)
      throws IOException {
    return apiOptions.list(
        destination.path("", Map.of()),
        Map.of(),
        limit.most,
        "id",
        "setAsideAt",
        "topic",
        "encoding",
        "payload",
        "reason");
  }

  @Command(
      name = "download",
      mixinStandardHelpOptions = true,
      description =
          "Downloads the set-aside messages of a destination, with one JSON object per line.")
  int download(
      @Mixin ApiOptions apiOptions,
      @Mixin Destination destination,
      @Parameters(
              index = "2",
              arity = "0..1",
              defaultValue = "-",
              paramLabel = "FILE",
              description = "Output file. Overwrites an existing one. Default: standard output.")
          Path file)
      throws IOException {
    String path = destination.path("/download", Map.of());
    return apiOptions.run(
        api -> {
          FileArguments.write(
              file,
              out -> {
                var lines = new EscapedLines(out);
                api.downloadTo("GET", path, null, lines);
                lines.finish();
              });
          apiOptions.printFileSize(file);
        });
  }

  @Command(
      name = "retry",
      mixinStandardHelpOptions = true,
      description =
          "Sends the set-aside messages of a destination again. Refused messages stay set aside.")
  int retry(
      @Mixin ApiOptions apiOptions,
      @Mixin Destination destination,
      @Option(names = "--id", paramLabel = "N", description = "Only the message with this ID.")
          @Nullable Long id)
      throws IOException {
    Map<String, @Nullable Object> query = new HashMap<>();
    query.put("id", id);
    return change(apiOptions, "POST", destination.path("/retry", query), "retrying");
  }

  @Command(
      name = "discard",
      mixinStandardHelpOptions = true,
      description = "Deletes the set-aside messages of a destination.")
  int discard(
      @Mixin ApiOptions apiOptions,
      @Mixin Destination destination,
      @Option(names = "--id", paramLabel = "N", description = "Only the message with this ID.")
          @Nullable Long id,
      @Option(
              names = "--through",
              paramLabel = "N",
              description =
                  "Only the messages up to and including this ID, such as the last one of a download.")
          @Nullable Long through)
      throws IOException {
    if (id != null && through != null) {
      throw apiOptions.usageError("Use either --id or --through, not both");
    }
    Map<String, @Nullable Object> query = new HashMap<>();
    query.put("id", id);
    query.put("through", through);
    return change(apiOptions, "DELETE", destination.path("", query), "discarded");
  }

  private static int change(ApiOptions apiOptions, String method, String path, String verb)
      throws IOException {
    return apiOptions.run(
        api -> {
          JsonNode result = api.call(method, path, null, JsonNode.class);
          long messages = result.get("messages").asLong();
          apiOptions.printResult(
              result, "%s %d %s".formatted(verb, messages, messages == 1 ? "message" : "messages"));
        });
  }
}
