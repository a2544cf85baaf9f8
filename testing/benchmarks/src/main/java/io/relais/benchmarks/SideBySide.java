package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Existing;
import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Scenario.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `testing/benchmarks/run`: puts the same load on each broker in turn, round by round, and prints
/// one table of the results.
///
/// The brokers alternate within a scenario, so that other activity on the machine affects all of
/// them. Every second round reverses the order, so that no broker always runs after the same other
/// broker. Each run has a freshly started broker, so that it inherits no memory from another
/// scenario.
///
/// Owner: the main thread.
final class SideBySide {
  private final Bench bench;
  private final Options options;

  private SideBySide(Bench bench, Options options) {
    this.bench = bench;
    this.options = options;
  }

  /// One measurement of one broker.
  record Run(Scenario scenario, String broker, int round, Outcome outcome) {}

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/run",
        Options.USAGE,
        args,
        (root, words, children) ->
            new SideBySide(new Bench(root, children), Options.parse(words)).measure());
  }

  private int measure() throws IOException, InterruptedException {
    List<Scenario> scenarios =
        CommandLine.resolve("--scenarios", () -> Scenario.choose(options.scenarios()));
    List<Broker> brokers = new ArrayList<>();
    options.against().ifPresent(at -> brokers.add(Bench.existingBroker(at, options.againstPid())));
    options.brokers().forEach(name -> brokers.add(bench.broker(name)));
    Pinning pinning =
        options.pin() ? Pinning.halves(Runtime.getRuntime().availableProcessors()) : Pinning.NONE;
    Generator generator = bench.generator(options.seconds(), options.warmSeconds(), pinning);
    Map<String, String> versions = new LinkedHashMap<>();
    for (Broker broker : brokers) {
      switch (broker) {
        case Launched launched -> versions.put(broker.name(), bench.version(launched));
        case Existing existing ->
            versions.put(broker.name(), "at %s:%d".formatted(existing.host(), existing.port()));
      }
    }
    Machine machine = Machine.here(bench.root(), bench.children());
    Path directory = bench.newRunDirectory();

    List<Run> runs = new ArrayList<>();
    for (Scenario scenario : scenarios) {
      List<Broker> capableBrokers =
          brokers.stream().filter(broker -> scenario.lackedBy(broker).isEmpty()).toList();
      for (int round = 1; round <= options.rounds(); round++) {
        for (Broker broker : inRound(round, capableBrokers)) {
          Path brokerDirectory =
              directory.resolve("%s-%d-%s".formatted(scenario.name(), round, broker.name()));
          Outcome outcome = bench.run(scenario, broker, generator, brokerDirectory);
          if (bench.children().isEnding()) {
            throw new Children.RunInterruptedException();
          }
          runs.add(new Run(scenario, broker.name(), round, outcome));
          progress(runs.getLast());
        }
      }
    }

    List<Cell> cells = cells(scenarios, brokers, runs);
    String text = text(cells, versions, machine);
    System.out.println();
    System.out.print(text);
    System.err.println("logs in " + directory);
    if (options.json().isPresent()) {
      new ResultFile(machine, options, versions, cells, runs).write(options.json().get());
    }
    return cells.stream().anyMatch(Cell::failed) ? 1 : 0;
  }

  /// Returns the brokers in the order for this round, which is reversed in even rounds. Rounds are
  /// numbered from 1.
  static <B extends Broker> List<B> inRound(int round, List<B> brokers) {
    return round % 2 == 1 ? brokers : brokers.reversed();
  }

  private String text(List<Cell> cells, Map<String, String> versions, Machine machine) {
    StringBuilder text = new StringBuilder();
    text.append(Table.of(cells).text()).append('\n');
    versions.forEach(
        (name, version) -> text.append(name).append(": ").append(version).append('\n'));
    text.append(machine.text());
    text.append(
        "%d rounds of %s s after %s s%s; medians, in brackets from lowest to highest; ratios are made round by round%n"
            .formatted(
                options.rounds(),
                options.seconds(),
                options.warmSeconds(),
                options.pin() ? ", pinned" : ""));
    return text.toString();
  }

  private static void progress(Run run) {
    String summary =
        switch (run.outcome()) {
          case Outcome.Measured measured -> {
            Phase phase = run.scenario().phases().getLast();
            yield "%s/s, %s us CPU each"
                .formatted(
                    Table.figure(measured.report().number(phase.rate())),
                    Table.figure(measured.report().number(phase.cpu())));
          }
          case Outcome.Failed failed -> "FAILED: " + failed.reason();
        };
    System.err.printf(
        "%-12s round %d  %-14s %s%n", run.scenario().name(), run.round(), run.broker(), summary);
  }

  static List<Cell> cells(List<Scenario> scenarios, List<Broker> brokers, List<Run> runs) {
    List<Cell> cells = new ArrayList<>();
    for (Scenario scenario : scenarios) {
      for (Phase phase : scenario.phases()) {
        for (Broker broker : brokers) {
          List<Outcome> outcomes =
              runs.stream()
                  .filter(r -> r.scenario().equals(scenario) && r.broker().equals(broker.name()))
                  .map(Run::outcome)
                  .toList();
          Set<Need> lacked = scenario.lackedBy(broker);
          if (!outcomes.isEmpty()) {
            cells.add(Cell.of(scenario, phase, broker.name(), outcomes));
          } else if (!lacked.isEmpty()) {
            cells.add(Cell.leftOut(scenario, phase, broker.name(), lacked));
          }
        }
      }
    }
    return cells;
  }
}
