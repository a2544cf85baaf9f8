package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Measures the CPU time of the applier under bulk load for persistent sessions. Every node applies
/// every stored message on that one thread, so its cost limits any node and any cluster.
///
/// @param name `applier-p2p` or `applier-fanout`, optionally followed by `-3nodes`
record ApplierTrial(Bench bench, String name, double seconds, double warmSeconds) implements Trial {
  private static final Map<String, String> LOADS =
      Map.of("applier-p2p", "p2p -P 8", "applier-fanout", "fanout -P 1 -S 500 -E 100");
  private static final String CLUSTER = "-3nodes";

  ApplierTrial {
    if (!LOADS.containsKey(name.replace(CLUSTER, ""))) {
      throw new UsageException(
          "--only " + name + ": use applier-p2p or applier-fanout, with or without " + CLUSTER);
    }
  }

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    if (name.endsWith(CLUSTER)) {
      try (Nodes nodes = Nodes.start(bench, broker, 3, directory)) {
        measure(nodes.get(0), directory, readings);
      }
    } else {
      try (var node = RunningBroker.start(broker, directory, Pinning.NONE, bench.children())) {
        measure(node, directory, readings);
      }
    }
  }

  private void measure(RunningBroker node, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    long pid = node.pid().orElseThrow();
    var applierShare =
        new FutureTask<>(
            () -> {
              Thread.sleep(Duration.ofMillis((long) (1_000 * (warmSeconds + seconds / 10))));
              long startNanos = System.nanoTime();
              long before = applierNanos(pid);
              Thread.sleep(Duration.ofMillis((long) (800 * seconds)));
              return (applierNanos(pid) - before) / (double) (System.nanoTime() - startNanos);
            });
    Thread.ofVirtual().start(applierShare);
    String load =
        "%s -q 1 -s 200 --persist -W %s -t %s"
            .formatted(LOADS.get(name.replace(CLUSTER, "")), warmSeconds, seconds);
    List<String> options = Scenario.words(load);
    LoadReport report =
        bench
            .generator(seconds, warmSeconds, Pinning.NONE)
            .run(options, node, directory.resolve("load"))
            .orThrow();
    double rate = report.number("recv_per_s");
    readings.accept(Reading.rate(name + ", each/s", rate));
    readings.accept(Reading.cost(name + ", us CPU each", report.number("cpu_us_per_recv")));
    try {
      readings.accept(Reading.cost(name + ", applier us each", applierShare.get() * 1e6 / rate));
    } catch (ExecutionException e) {
      throw new IOException("cannot read the CPU time of the applier", e);
    }
  }

  private static long applierNanos(long pid) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
      for (Path thread : threads.toList()) {
        try {
          if (Files.readString(thread.resolve("comm")).startsWith("relais-applier")) {
            return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
          }
        } catch (NoSuchFileException e) {
          // Another thread has ended meanwhile.
        }
      }
    }
    throw new IOException("process " + pid + " has no applier");
  }
}
