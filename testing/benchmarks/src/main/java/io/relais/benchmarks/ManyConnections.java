package io.relais.benchmarks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// `testing/benchmarks/connections`: measures the cost per connection in a cluster with very many
/// connections.
///
/// Owner: the main thread. Limits: a load generator gives up after 60 s without a new connection.
final class ManyConnections {
  /// The number of files that a node may have open in addition to its client connections:
  /// libraries, the store, and links to other nodes.
  private static final int OTHER_FILES = 1_000;

  private static final int NODES_MAX = 15;

  private static final String USAGE =
      """
      testing/benchmarks/connections [--count N] [--nodes N] [--at-once N] [--save]
      Opens connections with one subscription each to a new cluster, with a generator for each node.

        --count     default 100000
        --nodes     at least so many (default 3); more if the limit of open files needs them
        --at-once   connections of each generator that wait for their SUBACK (default 256)
        --save      also writes the output to testing/benchmarks/results/connections.txt
      """;

  private ManyConnections() {}

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/connections", USAGE, args, ManyConnections::run);
  }

  private static int run(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    int count = line.integer("--count", 100_000, 100, 1_000_000);
    int minNodes = line.integer("--nodes", 3, 3, NODES_MAX);
    int atOnce = line.integer("--at-once", 256, 1, 10_000);
    line.rejectUnknown();
    int size = Math.max(minNodes, nodesFor(count, Machine.openFilesMax()));
    var bench = new Bench(root, children);
    Machine machine = Machine.here(root, children);
    Path directory = bench.newRunDirectory();
    System.err.println("logs in " + directory);
    System.out.printf(
        "%,d connections on %d nodes, each of which may open %,d files%n",
        count, size, Machine.openFilesMax());
    try (Nodes nodes = Nodes.start(bench, bench.broker("relais"), size, directory)) {
      measure(bench.generator(0, 0, Pinning.NONE), nodes, count, atOnce);
    }
    System.out.print(machine.text());
    return 0;
  }

  static int nodesFor(int connections, long openFilesMax) {
    long nodes = Math.ceilDiv(connections, Math.max(1, openFilesMax - OTHER_FILES));
    if (nodes > NODES_MAX) {
      throw new UsageException(
          "with %d open files each, %d nodes cannot hold %d connections: lower --count"
              .formatted(openFilesMax, NODES_MAX, connections));
    }
    return (int) nodes;
  }

  private static void measure(Generator generator, Nodes nodes, int count, int atOnce)
      throws IOException, InterruptedException {
    Thread.sleep(Footprint.UNTIL_IDLE);
    Footprint before = nodes.footprint();
    long startNanos = System.nanoTime();
    List<Process> generators = open(generator, nodes.all(), count, atOnce);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    double cpuSeconds = nodes.footprint().cpu().minus(before.cpu()).toNanos() / 1e9;
    Thread.sleep(Footprint.UNTIL_IDLE);
    Footprint after = nodes.footprint();
    for (Process process : generators) {
      process.getOutputStream().close();
    }
    for (Process process : generators) {
      if (process.waitFor() != 0) {
        throw new IOException("a node closed a connection");
      }
    }
    System.out.printf(
        "all subscribed after %.1f s: %,.0f a second, %,.0f us for each%n",
        seconds, count / seconds, seconds * 1e6 / count);
    System.out.printf("CPU: %.1f s, %,.0f us for each%n", cpuSeconds, cpuSeconds * 1e6 / count);
    printMemory("resident", before.residentMiB(), after.residentMiB(), count);
    printMemory("proportional", before.proportionalMiB(), after.proportionalMiB(), count);
  }

  /// Starts one load generator per node, and waits until all connections are open. A generator
  /// keeps its connections open until its stdin is closed.
  private static List<Process> open(
      Generator generator, List<RunningBroker> nodes, int count, int atOnce) throws IOException {
    List<Process> generators = new ArrayList<>();
    for (int node = 0; node < nodes.size(); node++) {
      int share = (count + node) / nodes.size();
      String options =
          "conn -S %d -c %d -P 1 -q 1 -k 0 --src 32 --idle 60 --stay --id g%d --topic g%d"
              .formatted(share, atOnce, node, node);
      var command = new ProcessBuilder(generator.command(Scenario.words(options), nodes.get(node)));
      generators.add(
          generator.children().start(command.redirectError(ProcessBuilder.Redirect.INHERIT)));
    }
    long retries = 0;
    for (Process process : generators) {
      String line = process.inputReader(StandardCharsets.UTF_8).readLine();
      if (line == null) {
        throw new IOException("a generator could not open all its connections");
      }
      retries += Long.parseLong(line);
    }
    System.out.printf("%,d attempts failed and were repeated%n", retries);
    return generators;
  }

  private static void printMemory(String kind, double beforeMiB, double afterMiB, int count) {
    System.out.printf(
        "%s memory: from %,.0f to %,.0f MiB, %.1f KiB for each%n",
        kind, beforeMiB, afterMiB, (afterMiB - beforeMiB) * 1024 / count);
  }
}
