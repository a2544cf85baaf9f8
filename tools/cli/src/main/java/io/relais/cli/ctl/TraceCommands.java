package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.TraceRequest;
import io.relais.cli.text.FileArguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `relais ctl traces`.
@Command(
    name = "traces",
    mixinStandardHelpOptions = true,
    description = "Lists, starts, stops, downloads and removes traces.")
final class TraceCommands implements Callable<Integer> {
  private static final String ALL = "/api/v1/traces";
  private static final String TRACE_PATH = ALL + "/{}";

  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(
        ALL,
        Map.of(),
        Lists.ALL,
        "name",
        "state",
        "endedBy",
        "startedAt",
        "entries",
        "bytes",
        "dropped",
        "clientId",
        "username",
        "address",
        "topic");
  }

  @Command(
      name = "start",
      mixinStandardHelpOptions = true,
      description = "Starts a trace of a client, a user, an address, or the messages on a topic.")
  int start(
      @Mixin ApiOptions apiOptions,
      @Option(names = "--client", paramLabel = "CLIENT", description = "Record this client.")
          @Nullable String client,
      @Option(
              names = "--username",
              paramLabel = "USER",
              description = "Record all clients of this user.")
          @Nullable String username,
      @Option(
              names = "--address",
              paramLabel = "ADDRESS",
              description = "Record all clients from this address, or a range like 10.0.0.0/8.")
          @Nullable String address,
      @Option(
              names = {"-t", "--topic"},
              paramLabel = "FILTER",
              description = "Record what happens to messages that match this topic filter.")
          @Nullable String topic,
      @Option(
              names = "--seconds",
              paramLabel = "N",
              description = "Stop after this time, up to 86400. Default: 300.")
          @Nullable Integer seconds,
      @Option(
              names = "--max-bytes",
              paramLabel = "N",
              description = "Stop at this size. Default: 16777216.")
          @Nullable Long maxBytes,
      @Option(
              names = "--payloads",
              paramLabel = "BYTES",
              description = "Record this many bytes of each payload. Default: none.")
          @Nullable Integer payloadBytes,
      @Parameters(paramLabel = "NAME", description = "Name of the trace.") String name)
      throws IOException {
    var request =
        new TraceRequest(name, client, username, address, topic, seconds, maxBytes, payloadBytes);
    return apiOptions.run(
        api -> {
          JsonNode created = api.call("POST", ALL, request, JsonNode.class);
          apiOptions.printResult(
              created,
              "recording for %d s; download it with: relais ctl traces download %s"
                  .formatted(created.get("seconds").intValue(), name));
        });
  }

  @Command(
      name = "download",
      mixinStandardHelpOptions = true,
      description = "Downloads a trace, even while it is running.")
  int download(
      @Mixin ApiOptions apiOptions,
      @Option(names = "--text", description = "Write text instead of JSON.") boolean text,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description =
                  "Output file. Overwrites an existing one. Default: NAME.jsonl or NAME.txt.")
          @Nullable Path file,
      @Parameters(paramLabel = "NAME", description = "Name of the trace.") String name)
      throws IOException {
    Path to = file == null ? Path.of(name + (text ? ".txt" : ".jsonl")) : file;
    return apiOptions.run(
        api -> {
          Map<String, String> query = Map.of("format", text ? "text" : "json");
          FileArguments.write(
              to,
              out ->
                  api.downloadTo(
                      "GET", ApiClient.path(TRACE_PATH + "/download", query, name), null, out));
          apiOptions.printFileSize(to);
        });
  }

  @Command(
      name = "stop",
      mixinStandardHelpOptions = true,
      description = "Stops a trace and keeps the recording.")
  int stop(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "NAME", description = "Name of the trace.") String name)
      throws IOException {
    return apiOptions.run(
        api -> {
          JsonNode ended =
              api.call(
                  "POST",
                  ApiClient.path(TRACE_PATH + "/stop", Map.of(), name),
                  null,
                  JsonNode.class);
          apiOptions.printResult(
              ended, "stopped, with %,d entries".formatted(ended.get("entries").longValue()));
        });
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a trace. Stops it first if it is running.")
  int remove(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "NAME", description = "Name of the trace.") String name)
      throws IOException {
    return apiOptions.run(
        api -> {
          api.call("DELETE", ApiClient.path(TRACE_PATH, Map.of(), name), null);
          apiOptions.printText("removed");
        });
  }
}
