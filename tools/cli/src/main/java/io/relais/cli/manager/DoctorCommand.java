package io.relais.cli.manager;

import io.relais.api.LoginTime;
import io.relais.cli.ctl.RunningNode;
import io.relais.cli.text.Windows;
import io.relais.manager.group.InvalidInputException;
import io.relais.manager.host.Doctor;
import io.relais.node.FileCheck;
import io.relais.node.loader.ConfigurationLoader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `relais doctor`: runs the same checks as the manager does before an installation. If a node is
/// already running, the command can also estimate how long its devices need to log in again after a
/// restart.
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = "Checks whether this machine is ready to run a node, and suggests fixes.")
public final class DoctorCommand implements Callable<Integer> {
  private static final List<Integer> USUAL_PORTS = List.of(1883, 8083, 18083);

  /// Most clients wait this long for CONNACK.
  private static final int TIMEOUT_SECONDS = 10;

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-p", "--port"},
      split = ",",
      paramLabel = "PORT",
      description = "Ports that must be free (default: 1883,8083,18083; with --url: none).")
  List<Integer> ports = List.of();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory (default: ./data).")
  Path data = Path.of("data");

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Also check this configuration file.")
  @Nullable Path config;

  @Mixin RunningNode node = new RunningNode();

  @Override
  public Integer call() throws IOException {
    if (ports.stream().anyMatch(port -> port < 1 || port > 65_535)) {
      throw new InvalidInputException("--port must be 1 to 65535");
    }
    List<Integer> needed = ports.isEmpty() && !node.isGiven() ? USUAL_PORTS : ports;
    List<Doctor.Finding> findings =
        Windows.isRunning()
            ? WindowsDoctor.check(needed, data)
            : Doctor.checkThisMachine(needed, data);
    findings.forEach(this::print);
    if (config != null) {
      FileCheck.of(
              ConfigurationLoader.load(
                  new ConfigurationLoader.Sources(config, System.getenv(), List.of(), List.of())))
          .forEach(this::warn);
    }
    if (node.isGiven()) {
      node.query(spec, time -> print(judge(time)), this::warn);
    }
    return findings.stream().anyMatch(Doctor.Finding::isProblem) ? 1 : 0;
  }

  private static Doctor.Finding judge(LoginTime time) {
    String text =
        "after a restart, the node needs about %d s to check all passwords (users: %d, with a slow hash: %d)"
            .formatted(time.seconds(), time.users(), time.slowUsers());
    return time.seconds() < TIMEOUT_SECONDS || time.slowUsers() == 0
        ? new Doctor.Finding("ok", text, "")
        : new Doctor.Finding(
            "warning", text, "give devices generated passwords: relais ctl users generate");
  }

  private void warn(String text) {
    print(new Doctor.Finding("warning", text, ""));
  }

  private void print(Doctor.Finding finding) {
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%-8s %s%n", finding.level(), finding.text());
    if (!finding.fix().isEmpty()) {
      out.printf("%-8s fix: %s%n", "", finding.fix());
    }
  }
}
