package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/// The commands for sinks, which are the destinations of data rules.
@Command(
    name = "sinks",
    subcommands = {FailureCommands.Last.class, FailureCommands.Skip.class},
    mixinStandardHelpOptions = true,
    description = "Lists, changes and tests the databases and brokers that data rules write to.")
final class SinkCommands implements Callable<Integer> {
  private static final String KEY = "telemetry.sinks.";

  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(
        "/api/v1/sinks",
        Map.of(),
        Lists.ALL,
        "name",
        "type",
        "address",
        "failing",
        "written",
        "failed",
        "backlog",
        "lost",
        "growthBytesPerDay",
        "diskFullAt",
        "lastErrorAt",
        "lastError");
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Creates a sink, or replaces it entirely.",
        "To set headers, pass the whole sink as JSON to 'relais ctl config set telemetry.sinks.NAME=...'."
      })
  int set(
      @Mixin ApiOptions apiOptions,
      @Mixin ConfigurationCommands.DryRun dryRun,
      @Parameters(paramLabel = "NAME", description = "Name of the sink.", index = "0") String name,
      @Parameters(
              paramLabel = "KEY=VALUE",
              description = "For example type=influxdb url=http://127.0.0.1:8086 database=plant.",
              index = "1..*",
              arity = "1..*")
          Map<String, String> keys)
      throws IOException {
    return ConfigurationCommands.change(
        apiOptions, dryRun, new AllowOrphans(), Map.of(KEY + name, Json.MAPPER.valueToTree(keys)));
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a sink that no data rule uses.")
  int remove(
      @Mixin ApiOptions apiOptions,
      @Mixin ConfigurationCommands.DryRun dryRun,
      @Parameters(paramLabel = "NAME", description = "Name of the sink.") String name)
      throws IOException {
    return ConfigurationCommands.change(
        apiOptions, dryRun, new AllowOrphans(), Map.of(KEY + name, NullNode.getInstance()));
  }

  @Command(
      name = "test",
      mixinStandardHelpOptions = true,
      description = "Checks the address and credentials of a sink, without writing any points.")
  int test(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "NAME", description = "Name of the sink.") String name)
      throws IOException {
    return apiOptions.run(
        api -> {
          JsonNode check =
              api.call(
                  "POST",
                  ApiClient.path("/api/v1/sinks/{}/test", Map.of(), name),
                  null,
                  JsonNode.class);
          apiOptions.print(check);
          if (!check.get("works").booleanValue()) {
            throw new IOException("The sink '" + name + "' does not work");
          }
        });
  }
}
