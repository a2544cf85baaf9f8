package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Relais;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import io.relais.benchmarks.DeviceLoad.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Starts a broker once and runs [DeviceLoad]s of one variant, such as TLS, against it.
/// `testing/benchmarks/devices` does this for Relais and mosquitto.
///
/// @param seconds the measured time of each load. It is a whole number, because the fan-out load
///   sends one burst of messages per second
record DeviceTrial(Bench bench, List<DeviceLoad> loads, boolean isWarm, int seconds)
    implements Trial {
  static final int DEFAULT_SECONDS = 8;

  private static final List<String> STATES = List.of("cold", "warm");
  private static final String DEFAULT_LOADS = "pairs-1k,fanout-1k,shared-1k";
  private static final int WARM_UP_SECONDS = 40;

  // How long a load runs before it is measured.
  private static final int COLD_LEAD_SECONDS = 8;
  private static final int WARM_LEAD_SECONDS = 3;

  private static final String USAGE =
      """
      testing/benchmarks/devices [OPTION]...
      Many clients that each send or receive one message per second. Relais and mosquitto alternate.
        --loads A,B    pairs, fanout or shared, then -1k or -5k, then optionally -tls, -persistent,
                       -4cores or -16cores; or all (default %s)
        --states A,B   cold, warm (default: both)
        --rounds N     default 5
        --seconds N    measured time of each load (default 8)
        --save         also writes the output to testing/benchmarks/results/devices.txt
      """
          .formatted(DEFAULT_LOADS);

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/devices", USAGE, args, DeviceTrial::besideMosquitto);
  }

  private static int besideMosquitto(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    String loads = line.string("--loads").orElse(DEFAULT_LOADS);
    List<String> states = line.someOf("--states", STATES, STATES);
    int rounds = line.integer("--rounds", 5, 1, 100);
    int seconds = line.integer("--seconds", DEFAULT_SECONDS, 1, 600);
    line.rejectUnknown();
    var bench = new Bench(root, children);
    Map<String, Trial> trials = plan(bench, DeviceLoad.choose("--loads", loads), states, seconds);
    var comparison = new Comparison(bench.broker("relais"), bench.broker("mosquitto"));
    comparison.measure(bench, trials, rounds);
    return comparison.failed() ? 1 : 0;
  }

  /// Returns the trials to run. For `cold` measurements, each load gets a newly started broker. For
  /// `warm` measurements, all loads of a variant run on one broker, which is warmed up once.
  static Map<String, Trial> plan(
      Bench bench, List<DeviceLoad> loads, List<String> states, int seconds) {
    Map<String, Trial> trials = new LinkedHashMap<>();
    if (states.contains("cold")) {
      loads.forEach(
          load -> trials.put(load.name(), new DeviceTrial(bench, List.of(load), false, seconds)));
    }
    for (Variant variant : Variant.values()) {
      List<DeviceLoad> alike = loads.stream().filter(load -> load.variant() == variant).toList();
      if (states.contains("warm") && !alike.isEmpty()) {
        trials.put("warm" + variant.suffix, new DeviceTrial(bench, alike, true, seconds));
      }
    }
    return trials;
  }

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    Variant variant = loads.getFirst().variant();
    Launched listening = bench.listening(broker, variant.needs());
    if (listening instanceof Relais relais) {
      listening =
          new Relais(
              relais.name(),
              relais.launcher(),
              relais.settings(),
              relais.jvmOptions() + " " + variant.jvmOption,
              relais.environment());
    }
    Path logs = directory.resolveSibling(directory.getFileName() + ".load");
    try (var running = RunningBroker.start(listening, directory, Pinning.NONE, bench.children())) {
      if (isWarm && broker instanceof Relais) { // mosquitto has no JIT compiler to warm up
        var _ = send(variant.warmUpOptions(), 0, WARM_UP_SECONDS, running, logs.resolve("warm-up"));
      }
      for (DeviceLoad load : loads) {
        int lead = isWarm ? WARM_LEAD_SECONDS : COLD_LEAD_SECONDS;
        LoadReport report = send(load.options(), lead, seconds, running, logs.resolve(load.name()));
        String row = load.name() + (isWarm ? " warm" : " cold");
        readings.accept(Reading.cost(row + ", us CPU each", report.number("cpu_us_per_recv")));
        readings.accept(Reading.cost(row + ", p99 us", report.number("p99")));
        readings.accept(Reading.cost(row + ", resident MiB", report.number("rss_after_kb") / 1024));
      }
    }
  }

  private LoadReport send(
      String options, int leadSeconds, int measuredSeconds, RunningBroker broker, Path logs)
      throws IOException, InterruptedException {
    List<String> words = Scenario.words(options + " -W " + leadSeconds + " -t " + measuredSeconds);
    return bench
        .generator(measuredSeconds, leadSeconds, Pinning.NONE)
        .run(words, broker, logs)
        .orThrow();
  }
}
