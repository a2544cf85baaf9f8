package io.relais.benchmarks;

import static java.util.Objects.requireNonNull;

import io.relais.benchmarks.Broker.Relais;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import io.relais.benchmarks.Scenario.Phase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `testing/benchmarks/compare`: finds what is slower in this working tree than in another commit.
///
/// Owner: the main thread.
final class Regressions {
  private static final String DEFAULT_TRIALS =
      "devices-pairs-1k,p2p-q1,fanout-q1,subs50k,connect10k-cold,idle,fleet-tls,cluster";
  private static final int STORED_MESSAGES = 1_000;

  private static final String USAGE =
      """
      testing/benchmarks/compare COMMIT|CLONE [OPTION]...
      Measures this working tree and another Relais in alternation, and names what got slower.

        --only A,B    scenarios of testing/benchmarks/run; idle; fleet-LOAD with a load of
                      testing/benchmarks/fleet; cluster, or cluster-PART with a part of
                      testing/benchmarks/rabbitmq; devices-LOAD or warm-LOAD with a cold or
                      warm load of testing/benchmarks/devices; applier-p2p or
                      applier-fanout, also with -3nodes, for the CPU time of the applier;
                      everyday, or some of its loads: import, pub, workers, bridge, rules,
                      search, wake, payload and stored
                      (default %s)
        --rounds N    default 3, the least that gives a verdict
        --seconds S   measured time of a timed load (default 2)
        --warm S      time before it (default 3)
        --devices N   of a fleet, and that return to a cluster (default 300)
        --save        also writes the output to testing/benchmarks/results/compare.txt

      Ends with 1 if something is worse, or a run failed.
      """
          .formatted(DEFAULT_TRIALS);

  private Regressions() {}

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/compare", USAGE, args, Regressions::run);
  }

  private static int run(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    int rounds = line.integer("--rounds", 3, 1, 100);
    List<String> only = line.list("--only", List.of(DEFAULT_TRIALS.split(",", -1)));
    double seconds = line.decimal("--seconds", 2, 0.5, 300);
    double warmSeconds = line.decimal("--warm", 3, 0, 300);
    int devices = line.integer("--devices", 300, 10, 19_000);
    List<String> operands = line.operands(1);
    if (operands.isEmpty()) {
      throw new UsageException(
          "name a commit or the folder of a clone first; --help has the options");
    }
    var bench = new Bench(root, children);
    Generator generator = bench.generator(seconds, warmSeconds, Pinning.NONE);
    Map<String, Trial> trials = trials(bench, only, generator, devices);
    var other = new Relais("other", launcherOf(operands.getFirst(), bench), List.of(), "");
    var comparison = new Comparison(bench.broker("relais"), other);
    comparison.measure(bench, trials, rounds);
    List<String> worse = comparison.figures(Verdict.WORSE);
    System.out.printf(
        "%nAgainst %s: %d unclear, %d worse beyond the noise%s%n",
        operands.getFirst(),
        comparison.figures(Verdict.UNCLEAR).size(),
        worse.size(),
        comparison.failed() ? ", and runs FAILED" : "");
    worse.forEach(figure -> System.out.println("  worse: " + figure));
    return worse.isEmpty() && !comparison.failed() ? 0 : 1;
  }

  private static Map<String, Trial> trials(
      Bench bench, List<String> names, Generator generator, int devices) throws IOException {
    Map<String, Trial> trials = new LinkedHashMap<>();
    Map<String, Trial> everyday = EverydayLoads.all(bench, generator);
    List<String> clusterParts = new ArrayList<>();
    for (String name : names) {
      String rest = name.substring(name.indexOf('-') + 1);
      List<String> everydayNames =
          everyday.keySet().stream()
              .filter(load -> name.equals("everyday") || (load + "-").startsWith(name + "-"))
              .toList();
      if (!everydayNames.isEmpty()) {
        everydayNames.forEach(
            load -> trials.put(load, named(load, requireNonNull(everyday.get(load)))));
      } else if (name.equals("idle")) {
        trials.put(name, idle(bench));
      } else if (name.startsWith("fleet-")) {
        trials.put(
            name,
            Fleet.trial(
                bench,
                devices,
                CommandLine.select("--only fleet-", List.of(rest), Fleet.LOADS).getFirst()));
      } else if (name.startsWith("devices-") || name.startsWith("warm-")) {
        String state = name.startsWith("warm-") ? "warm" : "cold";
        for (DeviceLoad load : DeviceLoad.choose("--only devices-", rest)) {
          trials.put(
              state + "-" + load.name(),
              new DeviceTrial(
                  bench, List.of(load), state.equals("warm"), DeviceTrial.DEFAULT_SECONDS));
        }
      } else if (name.startsWith("applier-")) {
        trials.put(
            name, new ApplierTrial(bench, name, generator.seconds(), generator.warmSeconds()));
      } else if (name.equals("cluster")) {
        clusterParts.addAll(ClusterTrial.PARTS);
      } else if (name.startsWith("cluster-")) {
        clusterParts.add(rest);
      } else {
        for (Scenario scenario :
            CommandLine.resolve("--only", () -> Scenario.choose(List.of(name)))) {
          trials.put(scenario.name(), scenarioTrial(scenario, bench, generator));
        }
      }
    }
    if (!clusterParts.isEmpty()) {
      List<String> parts =
          CommandLine.select("--only cluster-", clusterParts, ClusterTrial.ALL_PARTS);
      trials.put(
          "cluster",
          new ClusterTrial(
              bench,
              parts,
              generator.seconds(),
              generator.warmSeconds(),
              STORED_MESSAGES,
              devices));
    }
    return trials;
  }

  /// Puts a name in front of each figure of a trial.
  private static Trial named(String name, Trial trial) {
    return (broker, directory, readings) ->
        trial.run(
            broker,
            directory,
            reading ->
                readings.accept(
                    new Reading(
                        name + ", " + reading.figure(), reading.value(), reading.moreIsBetter())));
  }

  private static Trial idle(Bench bench) {
    return (broker, directory, readings) -> {
      try (var running = RunningBroker.start(broker, directory, Pinning.NONE, bench.children())) {
        Thread.sleep(Footprint.UNTIL_IDLE);
        readings.accept(Reading.cost("idle, ready after ms", running.readyAfter().toNanos() / 1e6));
        readings.accept(Reading.cost("idle, resident MiB", Footprint.of(running).residentMiB()));
      }
    };
  }

  private static Trial scenarioTrial(Scenario scenario, Bench bench, Generator generator) {
    return (broker, directory, readings) -> {
      LoadReport report = bench.run(scenario, broker, generator, directory).orThrow();
      for (Phase phase : scenario.phases()) {
        String row = (scenario.name() + " " + phase.label()).strip();
        readings.accept(Reading.rate(row + ", each/s", report.number(phase.rate())));
        readings.accept(Reading.cost(row + ", us CPU each", report.number(phase.cpu())));
        // Report latency only for loads with a fixed rate (`-r`). At full speed, it would only
        // measure how long messages wait in full in-flight windows.
        if (scenario.options().contains("-r")) {
          report
              .figure("p99")
              .ifPresent(p99 -> readings.accept(Reading.cost(row + ", p99 us", p99)));
        }
      }
    };
  }

  private static Path launcherOf(String other, Bench bench)
      throws IOException, InterruptedException {
    Path cloneLauncher = Path.of(other, "relais").toAbsolutePath();
    if (Files.isRegularFile(cloneLauncher)) {
      return cloneLauncher;
    }
    Path script = bench.root().resolve("testing/system-tests/build-commit");
    var command = new ProcessBuilder(script.toString(), other);
    Process build = bench.children().start(command.redirectError(ProcessBuilder.Redirect.INHERIT));
    String folder = build.inputReader(StandardCharsets.UTF_8).readLine();
    if (build.waitFor() != 0 || folder == null) {
      throw new UsageException(
          "'" + other + "' is neither a clone of Relais nor a commit that builds");
    }
    return Path.of(folder, "relais");
  }
}
