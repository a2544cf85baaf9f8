package io.relais.benchmarks;

import io.relais.benchmarks.Bench.Storing;
import io.relais.benchmarks.RunningBroker.Stay;
import io.relais.benchmarks.SideBySide.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/// `testing/benchmarks/durability`: measures what brokers store for offline clients and what that
/// costs, and prints the results in one table.
///
/// The brokers alternate within a round. Each run has a freshly started broker and an empty store,
/// except in the startup scenarios, which measure starts from a store that was filled once.
///
/// Owner: the main thread. Limits: half an hour for each run of the load generator, ten minutes for
/// each broker start, five minutes for each stop.
final class Durability {
  private static final Duration EXTRA_TIME = Duration.ofMinutes(30);
  private static final int SYNCS = 200;

  private static final String USAGE =
      """
      testing/benchmarks/durability [OPTION]...
      Persistent sessions, queues, reconnection and starts of Relais and its peers in turn, as one table of medians.

        --rounds N            measurements of each scenario and broker (default 3, at most 100)
        --scenarios A,B,...   names, families (publish, queue, start, head), usual (default) or all; testing/benchmarks/README.md has them
        --brokers A,B,...     of relais, mosquitto, hivemq (default all of them)
        --quick               a tenth of all counts
        --publishers N        publishers of the publish scenarios (default 8)
        --messages N          messages in the queue scenarios (default 1000000)
        --seconds S           measured time of a timed scenario (default 8, at most 600)
        --warm S              time before it that is not measured (default 5, at most 600)
        --pin                 broker and generator on different processors (taskset)
        --save                also writes the output to testing/benchmarks/results/durability.txt
        --help                this text

      Ends with 0; 1 if a cell FAILED or a broker could not be measured; 2 if the command line is wrong.
      """;

  /// The command-line options.
  private record Arguments(
      int rounds,
      List<String> scenarios,
      List<String> brokers,
      DurableLoad load,
      double seconds,
      double warmSeconds,
      boolean pin) {
    static Arguments parse(List<String> words) {
      return CommandLine.parse(words, Arguments::read);
    }

    private static Arguments read(CommandLine line) {
      DurableLoad size = line.flag("--quick") ? DurableLoad.QUICK : DurableLoad.WHOLE;
      var load =
          new DurableLoad(
              line.integer("--publishers", DurableLoad.WHOLE.publishers(), 1, 1000),
              line.integer("--messages", Math.toIntExact(size.queued()), 10, 50_000_000),
              size.reconnecting(),
              size.sessions(),
              size.retained(),
              size.head());
      return new Arguments(
          line.integer("--rounds", 3, 1, 100),
          line.list("--scenarios", List.of("usual")),
          line.list("--brokers", List.of("relais", "mosquitto", "hivemq")),
          load,
          line.decimal("--seconds", 8, 0.5, 600),
          line.decimal("--warm", 5, 0, 600),
          line.flag("--pin"));
    }
  }

  private final Bench bench;
  private final Arguments arguments;
  private final List<Storing> brokers;
  private final Pinning pinning;
  private final Generator generator;
  private final List<Run> runs = new ArrayList<>();

  private Durability(Bench bench, Arguments arguments) {
    this.bench = bench;
    this.arguments = arguments;
    this.brokers = arguments.brokers().stream().map(bench::storing).toList();
    this.pinning =
        arguments.pin() ? Pinning.halves(Runtime.getRuntime().availableProcessors()) : Pinning.NONE;
    this.generator =
        bench.generator(arguments.seconds(), arguments.warmSeconds(), EXTRA_TIME, pinning);
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/durability",
        USAGE,
        args,
        (root, options, children) ->
            new Durability(new Bench(root, children), Arguments.parse(options)).measure());
  }

  private int measure() throws IOException, InterruptedException {
    List<Scenario> scenarios =
        CommandLine.resolve(
            "--scenarios",
            () ->
                Scenario.choose(
                    arguments.scenarios(), arguments.load().scenarios(), DurableLoad.USUAL));
    Map<String, String> versions = new LinkedHashMap<>();
    for (Storing broker : brokers) {
      versions.put(broker.broker().name(), bench.version(broker.broker()));
    }
    Machine machine = Machine.here(bench.root(), bench.children());
    Path directory = bench.newRunDirectory();
    double syncMicros = syncMicros(directory);

    for (Scenario scenario : scenarios) {
      switch (scenario.family()) {
        case DurableLoad.START, DurableLoad.HEAD -> {}
        default -> measure(scenario.name(), List.of(scenario), directory);
      }
    }
    if (has(DurableLoad.START, scenarios)) {
      measureStarts(directory);
    }
    if (has(DurableLoad.HEAD, scenarios)) {
      measure(DurableLoad.HEAD, arguments.load().heads(), directory);
    }

    List<Scenario> measured = runs.stream().map(Run::scenario).distinct().toList();
    List<Broker> launched = brokers.stream().<Broker>map(Storing::broker).toList();
    List<Cell> cells = SideBySide.cells(measured, launched, runs);
    String text = text(cells, versions, machine, syncMicros);
    System.out.println();
    System.out.print(text);
    System.err.println("logs in " + directory);
    return cells.stream().anyMatch(Cell::failed) ? 1 : 0;
  }

  /// Returns the median time of one small write and its fsync. If a broker runs a separate fsync
  /// for each acknowledgement, no acknowledgement can be faster than this.
  private static double syncMicros(Path directory) throws IOException {
    Path file = directory.resolve("sync");
    List<Double> micros = new ArrayList<>();
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.allocateDirect(256);
      for (int sync = 0; sync < SYNCS; sync++) {
        long startNanos = System.nanoTime();
        channel.write(bytes.clear());
        channel.force(false);
        micros.add((System.nanoTime() - startNanos) / 1e3);
      }
    } finally {
      Files.deleteIfExists(file);
    }
    return Spread.of(micros).orElseThrow().median();
  }

  private static boolean has(String family, List<Scenario> scenarios) {
    return scenarios.stream().anyMatch(scenario -> scenario.family().equals(family));
  }

  /// Runs all `scenarios` in sequence against one broker process, for each broker and round.
  private void measure(String name, List<Scenario> scenarios, Path directory)
      throws InterruptedException {
    for (int round = 1; round <= arguments.rounds(); round++) {
      for (Storing broker : brokers) {
        String brokerName = broker.broker().name();
        Path brokerDirectory = directory.resolve("%s-%d-%s".formatted(name, round, brokerName));
        List<Scenario> left = new ArrayList<>(scenarios);
        try (RunningBroker running =
            RunningBroker.start(
                broker.broker(), brokerDirectory, Stay.LONG, pinning, bench.children())) {
          while (!left.isEmpty()) {
            Scenario scenario = left.getFirst();
            Path results =
                directory.resolve("%s-%d-%s.load".formatted(scenario.name(), round, brokerName));
            add(
                new Run(
                    scenario,
                    brokerName,
                    round,
                    load(scenario, running, brokerDirectory, results)));
            left.removeFirst();
          }
        } catch (IOException broken) {
          for (Scenario scenario : left) {
            add(new Run(scenario, brokerName, round, failed(broken)));
          }
        }
      }
    }
  }

  /// Measures startup times. For each broker, this fills the store once, kills the broker, and
  /// measures the restart after the kill. Each round then measures one start after a clean stop. A
  /// store that did not survive the kill is filled again first.
  private void measureStarts(Path directory) throws IOException, InterruptedException {
    Scenario build = arguments.load().build();
    Scenario killed = arguments.load().afterKill();
    Scenario stopped = arguments.load().afterStop();
    List<Storing> built = new ArrayList<>();
    try {
      for (Storing broker : brokers) {
        Path brokerDirectory = storeOf(broker, directory);
        boolean usable =
            start(build, broker, brokerDirectory, 1, true)
                && start(killed, broker, brokerDirectory, 1, false);
        if (!usable) {
          RunningBroker.deleteTree(brokerDirectory);
          usable = start(build, broker, brokerDirectory, 2, false);
        }
        if (usable) {
          built.add(broker);
        }
      }
      for (int round = 1; round <= arguments.rounds(); round++) {
        for (Storing broker : built) {
          start(stopped, broker, storeOf(broker, directory), round, false);
        }
      }
    } finally {
      for (Storing broker : brokers) {
        RunningBroker.deleteTree(storeOf(broker, directory));
      }
    }
  }

  private static Path storeOf(Storing broker, Path directory) {
    return directory.resolve("stored-" + broker.broker().name());
  }

  /// Starts the broker and runs `scenario` against it. Returns whether the run succeeded.
  private boolean start(
      Scenario scenario, Storing broker, Path brokerDirectory, int round, boolean kill)
      throws InterruptedException {
    String name = broker.broker().name();
    Path results =
        brokerDirectory.resolveSibling("%s-%d-%s.load".formatted(scenario.name(), round, name));
    Outcome outcome;
    try (RunningBroker running =
        RunningBroker.start(
            broker.broker(), brokerDirectory, Stay.KEPT, pinning, bench.children())) {
      outcome = load(scenario, running, brokerDirectory, results);
      if (kill) {
        running.kill();
      }
    } catch (IOException broken) {
      outcome = failed(broken);
    }
    add(new Run(scenario, name, round, outcome));
    return outcome instanceof Outcome.Measured;
  }

  private Outcome load(Scenario scenario, RunningBroker running, Path brokerDirectory, Path results)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(scenario.options());
    options.addAll(
        List.of(
            "--dir",
            brokerDirectory.resolve("data").toString(),
            "--since",
            Long.toString(running.startNanos())));
    Scenario here =
        new Scenario(
            scenario.name(),
            options,
            scenario.timed(),
            scenario.ordered(),
            scenario.needs(),
            scenario.phases());
    try {
      return generator.run(here, running, results);
    } catch (IllegalArgumentException unreadable) {
      return failed(unreadable);
    }
  }

  private static Outcome failed(Exception cause) {
    return new Outcome.Failed(String.valueOf(cause.getMessage()), Optional.empty());
  }

  private void add(Run run) {
    if (bench.children().isEnding()) {
      throw new Children.RunInterruptedException();
    }
    runs.add(run);
    String summary =
        switch (run.outcome()) {
          case Outcome.Measured measured -> {
            List<String> phases = new ArrayList<>();
            for (Scenario.Phase phase : run.scenario().phases()) {
              phases.add(
                  (phase.label()
                          + figure(measured.report().figure(phase.rate()), " %s/s")
                          + figure(measured.report().figure(phase.cpu()), " %s us CPU each")
                          + figure(measured.report().figure(phase.prefix() + "s"), " %s s"))
                      .strip());
            }
            yield String.join("; ", phases);
          }
          case Outcome.Failed failed -> "FAILED: " + failed.reason();
        };
    System.err.printf(
        "%-13s round %d  %-10s %s%n", run.scenario().name(), run.round(), run.broker(), summary);
  }

  private static String figure(OptionalDouble value, String format) {
    return value.isPresent() ? format.formatted(Table.figure(value.getAsDouble())) : "";
  }

  private String text(
      List<Cell> cells, Map<String, String> versions, Machine machine, double syncMicros) {
    StringBuilder text = new StringBuilder();
    text.append(Table.ofDurability(cells).text()).append('\n');
    for (Storing broker : brokers) {
      String name = broker.broker().name();
      text.append(
          "%s: %s; an acknowledged message is %s; unacknowledged toward one client: %s%n"
              .formatted(name, versions.get(name), broker.promise(), broker.window()));
    }
    text.append(machine.text());
    text.append(
        "one write of 256 bytes and its sync, alone on this disk: %s us (median of %d)%n"
            .formatted(Table.figure(syncMicros), SYNCS));
    text.append(
        "%d rounds, timed ones of %s s after %s s%s; medians, in brackets from lowest to highest%n"
            .formatted(
                arguments.rounds(),
                arguments.seconds(),
                arguments.warmSeconds(),
                arguments.pin() ? ", pinned" : ""));
    return text.toString();
  }
}
