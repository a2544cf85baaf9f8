package io.relais.cli.ctl;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The commands for bridges to other MQTT brokers, and for sources, which read from Kafka, RabbitMQ
/// or Redis.
final class ConnectorCommands {
  private ConnectorCommands() {}

  @Command(
      name = "bridges",
      subcommands = {FailureCommands.Last.class, FailureCommands.Skip.class},
      mixinStandardHelpOptions = true,
      description = "Lists the bridges to other MQTT brokers.",
      footer = {"", "To add or change a bridge, set bridges.NAME in the configuration."})
  static final class Bridges implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/bridges",
          Map.of(),
          Lists.ALL,
          "name",
          "address",
          "connected",
          "failing",
          "received",
          "sent",
          "rejected",
          "backlog",
          "backlogBytes",
          "oldestSeconds",
          "lost",
          "lastErrorAt",
          "lastError");
    }
  }

  @Command(
      name = "sources",
      subcommands = FailureCommands.Last.class,
      mixinStandardHelpOptions = true,
      description = "Lists the sources that read from Kafka, RabbitMQ or Redis.",
      footer = {"", "To add or change a source, set telemetry.sources.NAME in the configuration."})
  static final class Sources implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/sources",
          Map.of(),
          Lists.ALL,
          "name",
          "type",
          "address",
          "connected",
          "failing",
          "received",
          "rejected",
          "lastErrorAt",
          "lastError");
    }
  }
}
