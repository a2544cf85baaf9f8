package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The subcommands that sinks, bridges, sources and webhooks share.
final class FailureCommands {
  private FailureCommands() {}

  /// Builds the API path from the command names. For example, `sinks failures NAME` uses
  /// `/api/v1/sinks/NAME/failures`.
  private static String path(CommandSpec command, Map<String, ?> query, String name) {
    return ApiClient.path("/api/v1/{}/{}/{}", query, command.parent().name(), name, command.name());
  }

  @Command(
      name = "failures",
      mixinStandardHelpOptions = true,
      description = "Lists the most recent messages that Relais has given up on.")
  static final class Last implements Callable<Integer> {
    @Spec CommandSpec command = CommandSpec.create();
    @Mixin ApiOptions options = new ApiOptions();

    @Parameters(paramLabel = "NAME", description = "Name of the bridge, sink, source or webhook.")
    String name = "";

    @Override
    public Integer call() throws IOException {
      return options.list(
          path(command, Map.of(), name), Map.of(), Lists.ALL, "time", "reason", "topic", "detail");
    }
  }

  @Command(
      name = "skip",
      mixinStandardHelpOptions = true,
      description = {
        "Sets aside the message that is blocking delivery, if it fails again.",
        "The history and republish sinks drop the message instead."
      })
  static final class Skip implements Callable<Integer> {
    @Spec CommandSpec command = CommandSpec.create();
    @Mixin ApiOptions options = new ApiOptions();

    @Parameters(paramLabel = "NAME", description = "Name of the bridge, sink or webhook.")
    String name = "";

    @Option(
        names = "--count",
        paramLabel = "N",
        description = "Number of failing messages to skip. Default: 1.")
    int count = 1;

    @Override
    public Integer call() throws IOException {
      return options.run(
          api -> {
            api.call("POST", path(command, Map.of("count", count), name), null);
            options.printText(
                "skipping; `relais ctl %s failures %s` shows what is skipped"
                    .formatted(command.parent().name(), name));
          });
    }
  }
}
