package io.relais.cli.ctl;

import static java.util.Objects.requireNonNull;

import io.relais.api.ApiClient;
import io.relais.api.CustomDevice;
import io.relais.api.Json;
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
import tools.jackson.databind.node.ObjectNode;

/// The commands for devices that send no discovery messages.
@Command(
    name = "custom-devices",
    mixinStandardHelpOptions = true,
    description = "Lists, adds and removes devices that do not announce themselves.")
final class CustomDeviceCommands implements Callable<Integer> {
  private static final String PATH = "/api/v1/discovery/custom";
  private static final String KEY = "Key of the device, like kitchen.";

  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(PATH, Map.of(), Lists.ALL, "key", "definition/name", "definition/room");
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description =
          "Adds a device with the values that the last messages of a topic and its neighbors have.")
  int add(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--name",
              paramLabel = "TEXT",
              description = "Name of the device. Default: from the topic.")
          @Nullable String name,
      @Option(names = "--dry-run", description = "Only print the definition, for 'set'.")
          boolean dryRun,
      @Parameters(paramLabel = "TOPIC", description = "A topic on which the device publishes.")
          String topic)
      throws IOException {
    return apiOptions.run(
        api -> {
          JsonNode proposal =
              api.call(
                  "POST",
                  "/api/v1/discovery/proposal",
                  new CustomDevice.Sample(topic, null),
                  JsonNode.class);
          var definition = (ObjectNode) proposal.get("definition");
          if (name != null) {
            definition.put("name", name);
          }
          if (dryRun) {
            print(apiOptions, definition);
          } else {
            JsonNode device =
                put(apiOptions, api, proposal.get("key").stringValue(), definition, true);
            if (device
                .get("entities")
                .valueStream()
                .noneMatch(entity -> entity.hasNonNull("value"))) {
              apiOptions.warn("the device has no value yet; it needs a message on " + topic);
            }
          }
        });
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Prints the definition of a device as JSON.")
  int show(
      @Mixin ApiOptions apiOptions, @Parameters(paramLabel = "KEY", description = KEY) String key)
      throws IOException {
    return apiOptions.run(
        api ->
            print(
                apiOptions,
                requireNonNull(
                    api.call("GET", ApiClient.path(PATH + "/{}", Map.of(), key), null))));
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Adds or replaces a device, including its controls.")
  int set(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "KEY", description = KEY) String key,
      @Parameters(paramLabel = "FILE", description = "JSON file, as 'show' prints it.") Path file)
      throws IOException {
    ObjectNode definition = JsonFile.object(file);
    return apiOptions.run(api -> put(apiOptions, api, key, definition, false));
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a device. Its tiles, data rules and history are kept.")
  int remove(
      @Mixin ApiOptions apiOptions, @Parameters(paramLabel = "KEY", description = KEY) String key)
      throws IOException {
    return apiOptions.run(
        api -> {
          api.call(
              "DELETE",
              ApiClient.path("/api/v1/discovery/devices/{}", Map.of(), "custom:" + key),
              null);
          apiOptions.printText("removed");
        });
  }

  private static JsonNode put(
      ApiOptions apiOptions, ApiClient api, String key, JsonNode definition, boolean isNew)
      throws IOException {
    JsonNode device =
        api.call(
            "PUT",
            ApiClient.path(PATH + "/{}", Map.of("create", isNew), key),
            definition,
            JsonNode.class);
    apiOptions.printResult(
        device,
        "saved %s: %s"
            .formatted(
                key,
                String.join(
                    ", ",
                    device
                        .get("entities")
                        .valueStream()
                        .map(entity -> entity.get("name").asString())
                        .toList())));
    return device;
  }

  private static void print(ApiOptions apiOptions, JsonNode definition) {
    apiOptions.printResult(
        definition, Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(definition));
  }
}
