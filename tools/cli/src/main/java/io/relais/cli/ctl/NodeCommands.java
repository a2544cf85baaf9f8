package io.relais.cli.ctl;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The commands for nodes and listeners.
final class NodeCommands {

  private NodeCommands() {}

  static int list(ApiOptions options) throws IOException {
    // Use a short timeout, because operators run this during an outage and can query another node
    // instead.
    options.waitAtMost(Duration.ofSeconds(10));
    return options.list(
        "/api/v1/nodes",
        Map.of(),
        Lists.ALL,
        "id",
        "state",
        "role",
        "lag",
        "connections",
        "uptimeSeconds",
        "version",
        "address",
        "history/state");
  }

  @Command(name = "nodes", mixinStandardHelpOptions = true, description = "Lists the nodes.")
  static final class Nodes implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return list(options);
    }
  }

  @Command(
      name = "listeners",
      mixinStandardHelpOptions = true,
      description = "Lists the listeners, where clients connect.")
  static final class Listeners implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/listeners",
          Map.of(),
          Lists.ALL,
          List.of(
              "name",
              "transport",
              "address",
              "connections",
              "allowAnonymous",
              "certificate/expiresAt"),
          List.of("psk"));
    }
  }
}
