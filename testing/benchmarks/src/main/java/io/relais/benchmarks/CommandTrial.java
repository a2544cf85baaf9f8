package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Relais;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Measures the elapsed time of the client commands.
///
/// @param lines the input of `pub -l`, or 0 for one `pub` and one `sub`
record CommandTrial(Bench bench, int lines) implements Trial {
  private static final int RUNS = 5;

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    try (var node = RunningBroker.start(broker, directory, Pinning.NONE, bench.children())) {
      Path log = directory.resolve("command.log");
      if (lines > 0) {
        Path input =
            Files.writeString(directory.resolve("lines"), ("x".repeat(63) + "\n").repeat(lines));
        ProcessBuilder command = command(broker, node, "pub -l").redirectInput(input.toFile());
        readings.accept(Reading.cost("s", bench.time(command, log)));
        return;
      }
      for (String words : List.of("pub -r -q 1 -m x", "sub -C 1")) {
        var seconds = new double[RUNS];
        for (int i = 0; i < RUNS; i++) {
          seconds[i] = bench.time(command(broker, node, words), log);
        }
        Arrays.sort(seconds);
        readings.accept(Reading.cost(words.substring(0, 3) + " ms", 1e3 * seconds[RUNS / 2]));
      }
    }
  }

  private static ProcessBuilder command(Launched broker, RunningBroker node, String words) {
    List<String> command = new ArrayList<>(List.of(((Relais) broker).launcher().toString()));
    command.addAll(Scenario.words(words + " -t t -h 127.0.0.1 -p " + node.port()));
    return new ProcessBuilder(command);
  }
}
