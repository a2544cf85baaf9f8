package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `testing/benchmarks/figures`: measures a broker's startup time, and its memory use when idle and
/// with 10,000 idle connections.
///
/// Owner: the main thread.
final class Figures {
  private static final int CONNECTIONS = 10_000;

  /// The number of files that the load generator or a broker has open in addition to the
  /// connections.
  private static final int OTHER_FILES = 200;

  private static final String USAGE =
      """
      testing/benchmarks/figures [--starts N] [--brokers A,B,...] [--save]
      Prints for each broker: start to ready (median of N, default 7), resident memory 5 s after that, and
      bytes of resident memory for each of 10,000 idle connections that hold one subscription each.

        --brokers   of relais, relais-no-cache (no AOT cache), relais-memory, mosquitto, floor;
                    default relais,relais-no-cache,mosquitto,floor
        --save      also writes the output to testing/benchmarks/results/figures.txt
      """;

  private final Bench bench;

  private Figures(Bench bench) {
    this.bench = bench;
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/figures", USAGE, args, Figures::run);
  }

  private static int run(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    int starts = line.integer("--starts", 7, 1, 100);
    List<String> names =
        line.list("--brokers", List.of("relais", Bench.WITHOUT_CACHE, "mosquitto", "floor"));
    line.rejectUnknown();
    new Figures(new Bench(root, children)).measure(starts, names);
    return 0;
  }

  private void measure(int starts, List<String> names) throws IOException, InterruptedException {
    requireOpenFiles();
    List<Launched> brokers = new ArrayList<>();
    names.forEach(name -> brokers.add(bench.broker(name)));
    List<String> versions = new ArrayList<>();
    for (Launched broker : brokers) {
      versions.add(broker.name() + ": " + bench.version(broker));
    }
    Machine machine = Machine.here(bench.root(), bench.children());
    Path directory = bench.newRunDirectory();

    List<List<String>> rows = new ArrayList<>();
    for (Launched broker : brokers) {
      System.err.println("measuring " + broker.name());
      String millis = Table.spread(startMillis(broker, starts, directory));
      MemoryFigures held = hold(broker, directory);
      rows.add(
          List.of(
              broker.name(),
              millis,
              Table.figure(held.idleMiB()),
              held.perConnection(),
              held.connectionsPerSecond()));
    }
    System.out.print(
        new Table(
                List.of(
                    "broker", "ready after ms", "idle MiB", "bytes/connection", "connections/s"),
                rows,
                1,
                0)
            .text());
    System.out.println();
    versions.forEach(System.out::println);
    System.out.print(machine.text());
  }

  private static void requireOpenFiles() {
    long soft = Machine.openFilesMax();
    if (soft < CONNECTIONS + OTHER_FILES) {
      throw new UsageException(
          "%d connections need as many open files, but only %s are allowed: ulimit -n %d"
              .formatted(CONNECTIONS, soft, CONNECTIONS + OTHER_FILES));
    }
  }

  private Optional<Spread> startMillis(Launched broker, int starts, Path directory)
      throws IOException, InterruptedException {
    List<Double> millis = new ArrayList<>();
    for (int start = 1; start <= starts; start++) {
      Path brokerDirectory = directory.resolve(broker.name() + "-start-" + start);
      try (RunningBroker running =
          RunningBroker.start(broker, brokerDirectory, Pinning.NONE, bench.children())) {
        millis.add(running.readyAfter().toNanos() / 1e6);
      }
    }
    return Spread.of(millis);
  }

  /// The memory figures of one broker process. The strings are `FAILED` if the connections could
  /// not be opened.
  private record MemoryFigures(double idleMiB, String perConnection, String connectionsPerSecond) {}

  private MemoryFigures hold(Launched broker, Path directory)
      throws IOException, InterruptedException {
    Generator generator = bench.generator(0, 0, Pinning.NONE);
    Path brokerDirectory = directory.resolve(broker.name() + "-idle");
    try (RunningBroker running =
        RunningBroker.start(broker, brokerDirectory, Pinning.NONE, bench.children())) {
      Thread.sleep(Footprint.UNTIL_IDLE);
      double idleMiB = Footprint.of(running).residentMiB();
      Outcome outcome =
          generator.run(
              List.of(
                  "conn",
                  "-S",
                  Integer.toString(CONNECTIONS),
                  "--src",
                  "4",
                  "-P",
                  "1",
                  "-k",
                  "60",
                  "--hold",
                  "5"),
              running,
              directory.resolve(broker.name() + "-connections"));
      return switch (outcome) {
        case Outcome.Measured measured ->
            new MemoryFigures(
                idleMiB,
                Table.figure(measured.report().number("rss_bytes_per_conn")),
                Table.figure(measured.report().number("conn_per_s")));
        case Outcome.Failed failed -> {
          System.err.println(broker.name() + " with connections: " + failed.reason());
          yield new MemoryFigures(idleMiB, "FAILED", "FAILED");
        }
      };
    }
  }
}
