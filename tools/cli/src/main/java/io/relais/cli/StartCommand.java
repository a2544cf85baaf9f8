package io.relais.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `relais start`: runs a node in the foreground until a signal stops it.
@Command(
    name = "start",
    mixinStandardHelpOptions = true,
    description = "Runs a node in the foreground. Stop it with Ctrl-C or SIGTERM.")
final class StartCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Mixin ConfigurationOptions options = new ConfigurationOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return NodeProcess.run(options, spec.commandLine().getOut(), spec.commandLine().getErr());
  }
}
