package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The loads that users meet on their first day, each at two sizes.
final class EverydayLoads {
  private static final String SMALL_MESSAGES = " -q 1 -V 5 -s 63";

  private EverydayLoads() {}

  /// Returns the trials by name.
  static Map<String, Trial> all(Bench bench, Generator generator) {
    Map<String, Trial> all = new LinkedHashMap<>();
    for (int rows : List.of(100_000, 1_000_000)) {
      all.put("import-lines-" + size(rows), new ImportTrial(bench, true, rows));
      all.put("import-csv-" + size(rows), new ImportTrial(bench, false, rows));
      all.put("pub-lines-" + size(rows), new CommandTrial(bench, rows));
    }
    all.put("pub-once", new CommandTrial(bench, 0));
    for (int workers : List.of(4, 40)) {
      String load = "fanin -P 8 -E 500 --share --persist -S " + workers + SMALL_MESSAGES;
      all.put("workers-" + workers, new FlowTrial(bench, generator, load, List.of()));
    }
    for (int delayMillis : List.of(0, 50)) {
      for (String direction : List.of("out", "in")) {
        all.put(
            "bridge-%s-%dms".formatted(direction, delayMillis),
            new BridgeTrial(bench, generator, direction, delayMillis));
      }
    }
    for (int count : List.of(100, 1_000)) {
      String load = "subs -S 10 --filters 1000 -P 4 -E 200" + SMALL_MESSAGES;
      all.put("rules-" + size(count), new FlowTrial(bench, generator, load, rules(count)));
    }
    for (int topics : List.of(20_000, 200_000)) {
      all.put("search-" + size(topics), new RetainedSearchTrial(bench, topics));
    }
    all.put("wake-tcp", new WakeTrial(bench, generator, false));
    all.put("wake-tls", new WakeTrial(bench, generator, true));
    for (int bytes : List.of(64_000, 1_000_000)) {
      String load = "p2p -P 1 -q 1 -V 5 -w 8 -E 8 -s " + bytes;
      all.put("payload-" + size(bytes), new FlowTrial(bench, generator, load, List.of()));
      all.put(
          "stored-" + size(bytes), new FlowTrial(bench, generator, load + " --persist", List.of()));
    }
    return all;
  }

  private static String size(int count) {
    if (count >= 1_000_000) {
      return count / 1_000_000 + "m";
    }
    return count >= 1_000 ? count / 1_000 + "k" : Integer.toString(count);
  }

  /// Returns access rules for other topics, followed by one that allows everything.
  private static List<String> rules(int count) {
    return IntStream.rangeClosed(0, count)
        .boxed()
        .flatMap(
            i ->
                Stream.of(
                    "authorization.rules.%d.effect=%s".formatted(i, i < count ? "deny" : "allow"),
                    "authorization.rules.%d.filter=%s"
                        .formatted(i, i < count ? "t/x" + i + "/#" : "#")))
        .toList();
  }

  /// Runs the load generator against one node with additional settings.
  private record FlowTrial(Bench bench, Generator generator, String load, List<String> settings)
      implements Trial {
    @Override
    public void run(Launched broker, Path directory, Consumer<Reading> readings)
        throws IOException, InterruptedException {
      try (var node =
          RunningBroker.start(
              broker.with(settings, List.of()), directory, Pinning.NONE, bench.children())) {
        measure(generator, load, node, directory, readings);
      }
    }
  }

  /// Reports the rate of a timed load, and the CPU time of `node` for each message.
  static void measure(
      Generator generator,
      String load,
      RunningBroker node,
      Path directory,
      Consumer<Reading> readings)
      throws IOException, InterruptedException {
    String timed = load + " -W " + generator.warmSeconds() + " -t " + generator.seconds();
    LoadReport report =
        generator.run(Scenario.words(timed), node, directory.resolve("load")).orThrow();
    readings.accept(Reading.rate("each/s", report.number("recv_per_s")));
    readings.accept(Reading.cost("us CPU each", report.number("cpu_us_per_recv")));
  }
}
