package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.api.TimelineEntry;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `relais ctl clients timeline`.
@Command(
    name = "timeline",
    mixinStandardHelpOptions = true,
    description = {
      "Shows what a client did recently, packet by packet.",
      "Relais always records when clients connect, subscribe and disconnect. It records other"
          + " packets while you follow or trace the client."
    })
final class TimelineCommand implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Option(
      names = "--follow",
      description =
          "Print new packets as they happen, until Ctrl-C. The client does not have to be"
              + " connected.")
  boolean follow;

  @Option(
      names = "--payloads",
      paramLabel = "BYTES",
      description = "With --follow: print this many bytes of each payload. Default: none.")
  int payloadBytes;

  @Parameters(paramLabel = "CLIENT", description = "Client ID.")
  String clientId = "";

  @Override
  public Integer call() throws IOException {
    String path = "/api/v1/clients/{}/timeline";
    return options.run(
        api -> {
          if (follow) {
            Map<String, Integer> query = Map.of("payloadBytes", payloadBytes);
            options.follow(api, ApiClient.path(path + "/live", query, clientId), this::print);
            return;
          }
          JsonNode entries = Lists.all(api, ApiClient.path(path, Map.of(), clientId), Map.of());
          if (options.json) {
            options.print(entries);
          } else {
            entries.forEach(entry -> options.printText(line(entry)));
          }
        });
  }

  private static String line(JsonNode entry) {
    return Json.MAPPER.treeToValue(entry, TimelineEntry.class).line();
  }

  private void print(String kind, String data) {
    if (options.json) {
      options.println(data);
    } else {
      options.println(kind.equals("packet") ? line(Json.MAPPER.readTree(data)) : kind + " " + data);
    }
  }
}
