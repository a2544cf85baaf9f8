package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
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
import tools.jackson.databind.node.ObjectNode;

/// `relais ctl devices`.
@Command(
    name = "devices",
    mixinStandardHelpOptions = true,
    description = "Lists client IDs that are connected, have disconnected or were refused.")
final class DeviceCommands implements Callable<Integer> {
  private static final String DEVICE_PATH = "/api/v1/devices/{}";

  @Mixin ApiOptions options = new ApiOptions();

  @Option(
      names = {"-f", "--filter"},
      paramLabel = "TEXT",
      description = "Only devices whose ID contains this text.")
  @Nullable String filter;

  @Option(
      names = "--only",
      paramLabel = "KIND",
      description = "Only connected, offline, refused or duplicate devices.")
  @Nullable String only;

  @Mixin Limit limit = new Limit();

  @Override
  public Integer call() throws IOException {
    Map<String, @Nullable Object> query = new HashMap<>();
    query.put("filter", filter);
    query.put("only", only);
    return options.list(
        "/api/v1/devices",
        query,
        limit.most,
        "clientId",
        "state",
        "lastSeen",
        "address",
        "duplicate",
        "reason");
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Shows the connections, refusals and last values of a device.")
  int show(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId)
      throws IOException {
    return apiOptions.run(
        api -> {
          ObjectNode device =
              api.call(
                  "GET", ApiClient.path(DEVICE_PATH, Map.of(), clientId), null, ObjectNode.class);
          if (apiOptions.json) {
            apiOptions.print(device);
            return;
          }
          apiOptions.print(device.deepCopy().retain("clientId", "state", "lastSeen", "duplicate"));
          section(
              apiOptions,
              "Last refused login",
              device.path("refusedLogin"),
              "time",
              "address",
              "reason",
              "detail");
          section(
              apiOptions,
              "Last refused message or subscription",
              device.path("refusedMessage"),
              "time",
              "topic",
              "reason",
              "detail");
          section(
              apiOptions,
              "Connections",
              device.path("connections"),
              "connectedAt",
              "endedAt",
              "node",
              "address",
              "username",
              "reason");
          section(
              apiOptions,
              "Last values",
              device.path("values"),
              "time",
              "topic",
              "payloadBytes",
              "encoding",
              "mayBeOutdated",
              "payload");
        });
  }

  private static void section(
      ApiOptions apiOptions, String title, JsonNode rows, String... columns) {
    if (!rows.isEmpty()) {
      apiOptions.printText("\n" + title + ":");
      apiOptions.print(rows.isArray() ? rows : Json.MAPPER.createArrayNode().add(rows), columns);
    }
  }

  @Command(
      name = "forget",
      mixinStandardHelpOptions = true,
      description = "Clears a device's recorded activity. Its connection and session are kept.")
  int forget(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId)
      throws IOException {
    return apiOptions.run(
        api -> {
          api.call("DELETE", ApiClient.path(DEVICE_PATH, Map.of(), clientId), null);
          apiOptions.printText("forgotten");
        });
  }
}
