package io.relais.cli.ctl;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The commands for webhooks, which notify other services of events.
@Command(
    name = "webhooks",
    subcommands = {FailureCommands.Last.class, FailureCommands.Skip.class},
    mixinStandardHelpOptions = true,
    description = "Lists webhooks and their status.")
final class WebhookCommands implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(
        "/api/v1/webhooks",
        Map.of(),
        Lists.ALL,
        "name",
        "url",
        "problem",
        "queuedEvents",
        "sentEvents",
        "retries",
        "droppedQueueFull",
        "droppedFailed",
        "droppedRefused",
        "lastErrorAt",
        "lastError");
  }
}
