package io.relais.junit;

import io.relais.embedded.Relais;
import io.relais.embedded.RelaisBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes of a test, with their ports and data directories.
///
/// Owner: the test's thread starts and stops the nodes. Any thread may look them up.
final class Nodes {
  /// The start of the range from which the nodes' cluster ports are chosen. The range lies below
  /// the operating system's ephemeral ports, so that no outgoing connection takes a chosen port
  /// before the node binds it.
  private static final int PORTS_FROM = 10_000;

  private static final int PORTS_BELOW = 30_000;
  private static final Duration STARTING = Duration.ofMinutes(2);

  private final Consumer<RelaisBuilder> settings;
  private final @Nullable Path folder;
  private final Map<String, String> members = new TreeMap<>();
  private final Set<Integer> chosenPorts = new HashSet<>();
  private final int count;
  private final Map<Integer, Relais> byIndex = new ConcurrentSkipListMap<>();

  Nodes(int count, boolean isOnDisk, Consumer<RelaisBuilder> settings) {
    this.settings = settings;
    this.count = count;
    for (int index = 0; count > 1 && index < count; index++) {
      members.put(name(index), "127.0.0.1:" + freePort());
    }
    try {
      this.folder = isOnDisk ? Files.createTempDirectory("relais-test") : null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String name(int index) {
    return "node-" + index;
  }

  /// Chooses a free port on which a node communicates with the other nodes.
  private int freePort() {
    IOException last = null;
    for (int attempt = 0; attempt < 1_000; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(PORTS_FROM, PORTS_BELOW);
      try (var unused = new ServerSocket(port, 1, loopback())) {
        if (chosenPorts.add(port)) {
          return port;
        }
      } catch (IOException e) {
        last = e;
      }
    }
    throw new IllegalStateException("There is no free port on 127.0.0.1", last);
  }

  Relais get(int index) {
    Objects.checkIndex(index, count);
    return Objects.requireNonNull(byIndex.get(index), "The node did not start");
  }

  Stream<Relais> running() {
    return byIndex.values().stream().filter(Relais::isRunning);
  }

  /// Starts the nodes that are not running. They start concurrently, because each node of a cluster
  /// waits for a majority.
  void startStopped() {
    List<Callable<Relais>> starts =
        IntStream.range(0, count)
            .filter(index -> !byIndex.containsKey(index) || !get(index).isRunning())
            .<Callable<Relais>>mapToObj(index -> () -> start(index))
            .toList();
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().name("relais-test-start").factory())) {
      var started = new ExecutorCompletionService<Relais>(threads);
      starts.forEach(started::submit);
      try {
        for (int left = starts.size(); left > 0; left--) {
          Future<Relais> next = started.poll(STARTING.toSeconds(), TimeUnit.SECONDS);
          if (next == null) {
            throw new IllegalStateException(
                "The nodes did not start within "
                    + STARTING.toMinutes()
                    + " minutes; see their log");
          }
          next.get();
        }
      } finally {
        threads.shutdownNow(); // if one node fails to start, stop the others waiting for it
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException("A node did not start", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Startup was interrupted", e);
    }
  }

  private Relais start(int index) {
    RelaisBuilder builder = Relais.builder();
    if (folder != null) {
      builder.data(folder.resolve(name(index))).set("limits.disk-reserve-bytes", 0);
    }
    if (!members.isEmpty()) {
      builder.cluster(name(index), members);
    }
    settings.accept(builder);
    Optional.ofNullable(byIndex.get(index)).ifPresent(builder::portsOf);
    Relais node = builder.start();
    byIndex.put(index, node);
    return node;
  }

  void stopAll() {
    running().toList().stream()
        .map(node -> CompletableFuture.runAsync(node::close, Thread.ofPlatform()::start))
        .toList()
        .forEach(CompletableFuture::join);
  }

  void close() {
    stopAll();
    if (folder == null) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InetAddress loopback() throws IOException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
  }
}
