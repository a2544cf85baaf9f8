package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.RabbitMq;
import io.relais.benchmarks.RunningBroker.Stay;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A new Relais or RabbitMQ cluster on this machine.
///
/// Owner: the main thread. During startup, each node has its own thread, which adds the node to
/// `running`.
final class Nodes implements AutoCloseable {
  private static final int LOAD_SECONDS_MAX = 200;

  private final Bench bench;
  private final Path directory;
  private final List<String> names;
  private final Map<Integer, RunningBroker> running = new ConcurrentSkipListMap<>();
  private final Optional<Process> epmd;
  private final Launched member;

  private Nodes(Bench bench, Launched broker, int count, Path directory) throws IOException {
    this.bench = bench;
    this.directory = Files.createDirectories(directory);
    this.names = IntStream.rangeClosed(1, count).mapToObj(node -> "n" + node).toList();
    if (broker instanceof RabbitMq rabbit) {
      Path cookie = Files.writeString(directory.resolve(".erlang.cookie"), "" + UUID.randomUUID());
      Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
      int port = RunningBroker.freePort();
      var command = new ProcessBuilder("epmd", "-address", "127.0.0.1", "-port", "" + port);
      this.epmd = Optional.of(bench.children().start(command.inheritIO()));
      this.member = new RabbitMq(rabbit.server(), names, port);
    } else {
      List<String> members = new ArrayList<>();
      for (String name : names) {
        members.add(name + "=127.0.0.1:" + RunningBroker.freePort());
      }
      this.epmd = Optional.empty();
      this.member =
          broker.with(
              List.of(
                  "cluster.members=" + String.join(",", members),
                  "limits.queue-messages=100000000",
                  "limits.queue-bytes=64GiB"),
              List.of());
    }
  }

  /// Starts all nodes concurrently, because a new cluster needs all its nodes.
  static Nodes start(Bench bench, Launched broker, int count, Path directory)
      throws IOException, InterruptedException {
    var nodes = new Nodes(bench, broker, count, directory);
    try (ExecutorService starting = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<RunningBroker>> starts = new ArrayList<>();
      IntStream.range(0, count).forEach(node -> starts.add(() -> nodes.startNode(node)));
      for (Future<RunningBroker> started : starting.invokeAll(starts)) {
        started.get();
      }
    } catch (ExecutionException e) {
      nodes.close();
      throw new IOException("a node did not start: " + e.getCause(), e);
    }
    return nodes;
  }

  /// Starts one node. A node that was killed keeps the data that it had stored.
  RunningBroker startNode(int node) throws IOException, InterruptedException {
    String name = names.get(node);
    Launched named = member.with(List.of("node.id=" + name), List.of());
    var started =
        RunningBroker.start(
            named, directory.resolve(name), Stay.KEPT, Pinning.NONE, bench.children());
    running.put(node, started);
    return started;
  }

  List<RunningBroker> all() {
    return List.copyOf(running.values());
  }

  /// Returns the node with this index. The index wraps around after the last node.
  RunningBroker get(int node) {
    return all().get(node % names.size());
  }

  /// Returns the load generator option that spreads the subscribers over these nodes.
  static String subscribersOn(List<RunningBroker> nodes) {
    return nodes.stream()
        .map(node -> "" + node.port())
        .collect(Collectors.joining(",", " --sub-ports ", ""));
  }

  LoadReport load(int node, String options) throws IOException, InterruptedException {
    return bench
        .generator(LOAD_SECONDS_MAX, 0, Pinning.NONE)
        .run(Scenario.words(options), get(node), directory.resolve("load"))
        .orThrow();
  }

  Footprint footprint() throws IOException {
    return Footprint.of(all().stream().map(node -> node.pid().orElseThrow()).toList());
  }

  /// Kills the nodes, because the data that a graceful shutdown would save is not needed.
  @Override
  public void close() throws IOException {
    try {
      for (RunningBroker node : all()) {
        node.kill();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a cluster ended");
    }
    epmd.ifPresent(Process::destroy);
    for (String name : names) {
      RunningBroker.deleteTree(directory.resolve(name));
    }
  }
}
