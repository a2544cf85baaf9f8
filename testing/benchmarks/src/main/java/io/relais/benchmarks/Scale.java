package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Growth.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/// `testing/benchmarks/scale`: measures how the costs of brokers grow with the size of the load,
/// and prints one table for each kind of growth.
///
/// At each size, the brokers alternate round by round, and each run has a freshly started broker.
///
/// Owner: the main thread. Limits: each run of the load generator may take five minutes beyond its
/// measured time; each broker start or stop may take one minute.
final class Scale {
  private static final Duration EXTRA_TIME = Duration.ofMinutes(5);

  private static final RunningBroker.Stay STAY =
      new RunningBroker.Stay(Duration.ofMinutes(1), Duration.ofMinutes(1), false);

  private final Bench bench;
  private final ScaleOptions scaleOptions;
  private final List<Launched> brokers;
  private final Pinning pinning;
  private final Generator generator;

  private Scale(Bench bench, ScaleOptions scaleOptions) {
    this.bench = bench;
    this.scaleOptions = scaleOptions;
    this.brokers = scaleOptions.brokers().stream().map(bench::broker).toList();
    this.pinning =
        scaleOptions.pin()
            ? Pinning.halves(Runtime.getRuntime().availableProcessors())
            : Pinning.NONE;
    this.generator =
        bench.generator(scaleOptions.seconds(), scaleOptions.warmSeconds(), EXTRA_TIME, pinning);
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/scale",
        ScaleOptions.USAGE,
        args,
        (root, options, children) ->
            new Scale(new Bench(root, children), ScaleOptions.parse(options)).measure());
  }

  private int measure() throws IOException, InterruptedException {
    Map<String, String> versions = new LinkedHashMap<>();
    for (Launched broker : brokers) {
      versions.put(broker.name(), bench.version(broker));
    }
    Machine machine = Machine.here(bench.root(), bench.children());
    Path directory = bench.newRunDirectory();
    boolean failed = false;
    for (Growth kind : scaleOptions.kinds()) {
      List<Point> points = measure(kind, directory);
      String result = new GrowthText(kind, points).text();
      System.out.print("\n" + result);
      System.out.flush();
      failed |= points.stream().anyMatch(Point::failed);
    }
    String circumstances = circumstances(versions, machine);
    System.out.print("\n" + circumstances);
    System.err.println("logs in " + directory);
    return failed ? 1 : 0;
  }

  private String circumstances(Map<String, String> versions, Machine machine) {
    StringBuilder text = new StringBuilder();
    versions.forEach((name, version) -> text.append(name + ": " + version + "\n"));
    text.append(machine.text());
    text.append(
        "%d rounds, timed ones of %s s after %s s%s; growth: the cost as a multiple of that at the smallest size%n"
            .formatted(
                scaleOptions.rounds(),
                scaleOptions.seconds(),
                scaleOptions.warmSeconds(),
                scaleOptions.pin() ? ", pinned" : ""));
    return text.toString();
  }

  private List<Point> measure(Growth kind, Path directory) throws InterruptedException {
    List<Launched> capableBrokers =
        brokers.stream().filter(b -> Collections.disjoint(b.lacks(), kind.needs())).toList();
    List<Point> points = new ArrayList<>();
    for (int size : kind.sizes(scaleOptions.quick(), scaleOptions.sizes())) {
      for (Load load : kind.loads().apply(size)) {
        Map<String, List<Outcome>> outcomes = new LinkedHashMap<>();
        for (int round = 1; round <= scaleOptions.rounds(); round++) {
          for (Launched broker : capableBrokers) {
            Path brokerDirectory =
                directory.resolve(
                    "%s-%d-%s".formatted(load.scenario().name(), round, broker.name()));
            Outcome outcome =
                run(
                    load.scenario(),
                    broker.with(kind.relaisSettings(), kind.mosquittoSettings()),
                    brokerDirectory);
            if (bench.children().isEnding()) {
              throw new Children.RunInterruptedException();
            }
            outcomes.computeIfAbsent(broker.name(), name -> new ArrayList<>()).add(outcome);
            progress(kind, load, round, broker, outcome);
          }
        }
        outcomes.forEach((name, all) -> points.add(new Point(kind, size, load, name, all)));
      }
    }
    return points;
  }

  private Outcome run(Scenario scenario, Launched broker, Path brokerDirectory)
      throws InterruptedException {
    Path results = brokerDirectory.resolveSibling(brokerDirectory.getFileName() + ".load");
    try (RunningBroker running =
        RunningBroker.start(broker, brokerDirectory, STAY, pinning, bench.children())) {
      return generator.run(scenario, running, results);
    } catch (IOException | IllegalArgumentException broken) {
      return new Outcome.Failed(String.valueOf(broken.getMessage()), Optional.empty());
    }
  }

  private static void progress(
      Growth kind, Load load, int round, Launched broker, Outcome outcome) {
    String summary =
        switch (outcome) {
          case Outcome.Measured measured -> {
            List<String> figures = new ArrayList<>();
            for (Growth.Column column : kind.columns()) {
              OptionalDouble value = column.figure().apply(measured.report());
              if (value.isPresent()) {
                figures.add(Table.figure(value.getAsDouble()) + " " + column.title());
              }
            }
            yield String.join(", ", figures);
          }
          case Outcome.Failed failed -> "FAILED: " + failed.reason();
        };
    System.err.printf(
        "%-21s round %d  %-10s %s%n", load.scenario().name(), round, broker.name(), summary);
  }
}
