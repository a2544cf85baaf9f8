package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Relais;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// Measures `relais ctl history import` on a new node. The file has 100 series with two fields.
///
/// @param isLineProtocol whether the file is line protocol for a database, or else CSV
record ImportTrial(Bench bench, boolean isLineProtocol, int rows) implements Trial {
  private static final String PASSWORD = "the password of the benchmark";
  private static final int SERIES = 100;

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    Relais relais = ((Relais) broker).administeredBy(PASSWORD);
    String rule = "telemetry.rules.r." + (isLineProtocol ? "database=true" : "filter=r/{room}");
    try (var node =
        RunningBroker.start(
            relais.with(List.of(rule), List.of()), directory, Pinning.NONE, bench.children())) {
      Path file = write(directory.resolve("rows"));
      var command =
          new ProcessBuilder(
              relais.launcher().toString(), "ctl", "history", "import", "r", file.toString());
      command.environment().put("RELAIS_URL", "http://127.0.0.1:" + node.adminPort().orElseThrow());
      command.environment().put("RELAIS_PASSWORD", PASSWORD);
      Duration before = Footprint.of(node).cpu();
      readings.accept(Reading.cost("s", bench.time(command, directory.resolve("import.log"))));
      readings.accept(
          Reading.cost("s CPU", Footprint.of(node).cpu().minus(before).toMillis() / 1e3));
    }
  }

  private Path write(Path file) throws IOException {
    var random = new SplittableRandom(1);
    long firstSecond = Instant.now().getEpochSecond() - 10L * rows / SERIES - 3_600;
    try (Writer out = Files.newBufferedWriter(file)) {
      out.write(isLineProtocol ? "" : "time,room,temperature,humidity\n");
      for (int i = 0; i < rows; i++) {
        long second = firstSecond + 10L * (i / SERIES);
        String room = "room" + i % SERIES;
        double temperature = random.nextInt(1_500, 2_500) / 100.0;
        double humidity = random.nextInt(300, 700) / 10.0;
        out.write(
            isLineProtocol
                ? "air,room="
                    + room
                    + " temperature="
                    + temperature
                    + ",humidity="
                    + humidity
                    + " "
                    + second
                    + "000000000\n"
                : Instant.ofEpochSecond(second)
                    + ","
                    + room
                    + ","
                    + temperature
                    + ","
                    + humidity
                    + "\n");
      }
    }
    return file;
  }
}
