package io.relais.cli.manager;

import io.relais.manager.Doctor;
import io.relais.manager.WrongInput;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `relais doctor`: the checks that the manager runs before an installation.
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = "Checks whether this machine is fit for a node, and says how to fix what is not.")
public final class DoctorCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-p", "--port"},
      split = ",",
      paramLabel = "PORT",
      description = "Ports that must be free (default: 1883,8083,18083).")
  List<Integer> ports = List.of(1883, 8083, 18083);

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory (default: ./data).")
  Path data = Path.of("data");

  @Override
  public Integer call() throws IOException {
    if (ports.stream().anyMatch(port -> port < 1 || port > 65_535)) {
      throw new WrongInput("--port must be 1 to 65535");
    }
    PrintWriter out = spec.commandLine().getOut();
    List<Doctor.Finding> findings = Doctor.checkThisMachine(ports, data);
    for (Doctor.Finding finding : findings) {
      out.printf("%-8s %s%n", finding.level(), finding.text());
      if (!finding.fix().isEmpty()) {
        out.printf("%-8s fix: %s%n", "", finding.fix());
      }
    }
    return findings.stream().anyMatch(Doctor.Finding::isProblem) ? 1 : 0;
  }
}
