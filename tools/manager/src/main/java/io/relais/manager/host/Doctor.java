package io.relais.manager.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Checks whether a machine is suitable for Relais: ports, disk, memory, open files, clock and
/// kernel settings.
public final class Doctor {
  /// @param level `ok`, `warning`, or `problem` if Relais would not work
  /// @param fix the recommended action, or an empty string if none is needed
  public record Finding(String level, String text, String fix) {
    public boolean isProblem() {
      return level.equals("problem");
    }

    public String sentence() {
      return fix.isEmpty() ? text : text + "; " + fix;
    }
  }

  private Doctor() {}

  public static List<Finding> checkThisMachine(List<Integer> ports, Path data) throws IOException {
    return check(new LocalHost(data), ports, data.toAbsolutePath().normalize().toString(), false);
  }

  /// @param installs whether a new node is about to be installed, in which case a running node that
  ///   uses the ports is a problem
  public static List<Finding> check(Host host, List<Integer> ports, String data, boolean installs)
      throws IOException {
    String text =
        Script.of(
            Map.of(
                "ports",
                ports.stream().map(String::valueOf).collect(Collectors.joining(" ")),
                "data",
                data,
                "now",
                "" + Instant.now().getEpochSecond(),
                "installs",
                "" + installs,
                "service",
                "" + !(host instanceof LocalHost)),
            "doctor.sh");
    return new Script(text, null, Duration.ofMinutes(1))
        .runOn(host, true, _ -> {})
        .lines()
        .map(line -> line.split("\\|", 3))
        .filter(parts -> parts.length == 3)
        .map(parts -> new Finding(parts[0], parts[1], parts[2]))
        .toList();
  }
}
