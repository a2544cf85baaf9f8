package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.RabbitMq;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The loads that compare two clusters of three nodes. `testing/benchmarks/rabbitmq` runs them
/// against Relais and RabbitMQ.
///
/// @param messages the number of messages for each offline session
record ClusterTrial(
    Bench bench, List<String> parts, double seconds, double warmSeconds, int messages, int devices)
    implements Trial {
  /// The parts of the benchmark that run by default. `returning` is last, because its many sessions
  /// would slow down the other parts.
  static final List<String> PARTS = List.of("idle", "clean", "persistent", "stored", "returning");

  /// All parts, including those that run only when `--only` names them.
  static final List<String> ALL_PARTS =
      List.of("idle", "resting", "cold", "clean", "persistent", "stored", "returning");

  private static final int NODES = 3;

  private static final String USAGE =
      """
      testing/benchmarks/rabbitmq [OPTION]...
      Three nodes of Relais and three of RabbitMQ 4 with quorum queues, in alternation.

        --rounds N     default 3
        --only A,B     of idle, clean, persistent, stored, returning (the default), resting, cold
        --warm S       warm-up of each cluster (default 20)
        --seconds S    of clean, and of persistent (default 6)
        --messages N   stored for each of 20 offline sessions (default 5000)
        --devices N    that return to their sessions (default 3000); RabbitMQ gets a tenth
        --save         also writes the output to testing/benchmarks/results/rabbitmq.txt
      """;

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/rabbitmq", USAGE, args, ClusterTrial::besideRabbitMq);
  }

  private static int besideRabbitMq(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    int rounds = line.integer("--rounds", 3, 1, 100);
    List<String> parts = line.someOf("--only", PARTS, ALL_PARTS);
    double seconds = line.decimal("--seconds", 6, 0.5, 300);
    double warmSeconds = line.decimal("--warm", 20, 0, 300);
    int messages = line.integer("--messages", 5_000, 1, 100_000);
    int devices = line.integer("--devices", 3_000, 10, 19_000);
    line.rejectUnknown();
    var bench = new Bench(root, children);
    var comparison = new Comparison(bench.broker("relais"), RabbitMq.onPath());
    var trial = new ClusterTrial(bench, parts, seconds, warmSeconds, messages, devices);
    comparison.measure(bench, Map.of("cluster", trial), rounds);
    if (parts.contains("returning")) {
      System.out.printf("%,d devices return to Relais, and a tenth to RabbitMQ%n", devices);
    }
    return comparison.failed() ? 1 : 0;
  }

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    try (Nodes nodes = Nodes.start(bench, broker, NODES, directory)) {
      boolean cold = warmSeconds > 0;
      for (String part : parts) {
        if (cold && !List.of("idle", "resting", "cold").contains(part)) {
          warmUp(nodes);
          cold = false;
        }
        List<Reading> measured =
            switch (part) {
              case "idle" -> idle(nodes);
              case "resting" -> resting(nodes);
              case "clean" -> oneAtATime(nodes, part, "");
              case "cold", "persistent" -> oneAtATime(nodes, part, " --persist");
              case "stored" -> stored(nodes);
              // RabbitMQ gets a tenth of the devices, because it creates a Raft group for each
              // session, which is slow.
              case "returning" ->
                  returning(nodes, broker instanceof RabbitMq ? devices / 10 : devices);
              default -> throw new IllegalArgumentException(part);
            };
        measured.forEach(readings);
      }
    }
  }

  private void warmUp(Nodes nodes) throws IOException, InterruptedException {
    aroundTheNodes(nodes, "warm-clean", "", warmSeconds / 2);
    aroundTheNodes(nodes, "warm-kept", " --persist", warmSeconds / 2);
  }

  /// Sends messages from each node to the next, so that the result does not depend on which node is
  /// the leader. Each pair of nodes has its own topic, because sessions left by earlier pairs would
  /// otherwise receive the messages of later pairs.
  private static List<LoadReport> aroundTheNodes(
      Nodes nodes, String topic, String options, double seconds)
      throws IOException, InterruptedException {
    List<LoadReport> reports = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      String load =
          "p2p -P 1 -w 1 -E 1 -q 1 -k 0 -W 0.1 --idle 20 -t %s --topic %s%d"
              .formatted(seconds / NODES, topic, node);
      reports.add(
          nodes.load(node, load + options + Nodes.subscribersOn(List.of(nodes.get(node + 1)))));
    }
    return reports;
  }

  private static List<Reading> idle(Nodes nodes) throws IOException, InterruptedException {
    Thread.sleep(Footprint.UNTIL_IDLE);
    Footprint idle = nodes.footprint();
    return List.of(
        Reading.cost("cluster idle, resident MiB", idle.residentMiB()),
        Reading.cost("cluster idle, proportional MiB", idle.proportionalMiB()));
  }

  private static List<Reading> resting(Nodes nodes) throws IOException, InterruptedException {
    Thread.sleep(Duration.ofMinutes(1));
    Duration before = nodes.footprint().cpu();
    Thread.sleep(Duration.ofSeconds(10));
    return List.of(
        Reading.cost(
            "cluster resting, % of a core",
            nodes.footprint().cpu().minus(before).toMillis() / 100.0));
  }

  private List<Reading> oneAtATime(Nodes nodes, String part, String options)
      throws IOException, InterruptedException {
    List<LoadReport> pairs = aroundTheNodes(nodes, part, options, seconds);
    List<Reading> readings = new ArrayList<>();
    for (String percentile : List.of("p50", "p99")) {
      double sum = 0;
      for (LoadReport pair : pairs) {
        sum +=
            pair.figure(percentile)
                .orElseThrow(() -> new IOException("no message arrived in the measured time"));
      }
      readings.add(Reading.cost("cluster %s, %s us".formatted(part, percentile), sum / NODES));
    }
    return readings;
  }

  private List<Reading> stored(Nodes nodes) throws IOException, InterruptedException {
    LoadReport report =
        nodes.load(0, "offline -S 20 -P 4 -s 200 -q 1 -k 0 --idle 20 -n " + messages);
    return List.of(
        Reading.rate("cluster stored, messages/s", report.number("enqueue_per_s")),
        Reading.rate("cluster stored, drained/s", report.number("drain_per_s")));
  }

  private static List<Reading> returning(Nodes nodes, int devices)
      throws IOException, InterruptedException {
    String load = "resume --filters 1 -q 1 -k 0 --src 4 --idle 60 -S " + devices;
    LoadReport report = nodes.load(0, load + Nodes.subscribersOn(nodes.all()));
    return List.of(
        Reading.rate("cluster returning, sessions created/s", report.number("create_per_s")),
        Reading.rate("cluster returning, devices/s", report.number("resume_per_s")));
  }
}
