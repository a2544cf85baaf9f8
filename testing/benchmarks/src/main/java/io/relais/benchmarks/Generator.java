package io.relais.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Runs the load generator `load/mqttload.c` against a broker. Limit: each run is stopped after a
/// timeout.
///
/// Owner: the thread that runs the benchmark.
record Generator(
    Path executable,
    double seconds,
    double warmSeconds,
    Duration spare,
    Pinning pinning,
    Children children) {
  /// The default time allowed for connecting, draining and disconnecting, in addition to the
  /// measured time.
  static final Duration USUAL_SPARE = Duration.ofSeconds(90);

  Outcome run(Scenario scenario, RunningBroker broker, Path directory)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(scenario.options());
    if (scenario.timed()) {
      options.addAll(List.of("-t", Double.toString(seconds), "-W", Double.toString(warmSeconds)));
    }
    return run(options, broker, directory);
  }

  Outcome run(List<String> options, RunningBroker broker, Path directory)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Path output = directory.resolve("mqttload.json");
    Path errors = directory.resolve("mqttload.log");
    Process process =
        children.start(
            new ProcessBuilder(command(options, broker))
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile()));
    Duration timeout = spare.plusMillis((long) ((seconds + warmSeconds) * 1000));
    boolean inTime = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    children.end(process, Duration.ofSeconds(1));
    if (!inTime) {
      return new Outcome.Failed("not done after " + timeout.toSeconds() + " s", Optional.empty());
    }

    String line = Files.readString(output).strip();
    if (line.isEmpty()) {
      List<String> errorLines = Files.readAllLines(errors);
      return new Outcome.Failed(
          "mqttload ended with %d: %s"
              .formatted(
                  process.exitValue(), errorLines.isEmpty() ? "no message" : errorLines.getLast()),
          Optional.empty());
    }
    LoadReport report = LoadReport.parse(line);
    if (!broker.isAlive()) {
      return new Outcome.Failed("the broker ended during the run", Optional.of(report));
    }
    Outcome outcome = Outcome.of(report);
    return outcome instanceof Outcome.Measured && process.exitValue() != 0
        ? new Outcome.Failed("mqttload ended with " + process.exitValue(), Optional.of(report))
        : outcome;
  }

  List<String> command(List<String> options, RunningBroker broker) {
    List<String> command = new ArrayList<>(pinning.generator());
    command.add(executable.toString());
    command.addAll(options);
    command.addAll(List.of("-h", broker.host()));
    if (!options.contains("-p")) {
      command.addAll(List.of("-p", Integer.toString(broker.port())));
    }
    broker.pid().ifPresent(pid -> command.addAll(List.of("--pid", Long.toString(pid))));
    return command;
  }
}
