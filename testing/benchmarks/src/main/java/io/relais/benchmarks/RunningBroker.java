package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Existing;
import io.relais.benchmarks.Broker.Launch;
import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Seat;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A running broker, with its address and the methods to stop it.
///
/// Owner: the thread that started the broker. A separate daemon thread copies the broker's output
/// to the log. Limits: the startup and shutdown timeouts in [Stay]; three start attempts (another
/// process may take the free port first); 4 Mi characters of log.
final class RunningBroker implements AutoCloseable {
  private static final int STARTS_MAX = 3;
  private static final int LOG_CHARACTERS_MAX = 4 << 20;

  private final String host;
  private final int port;
  private final OptionalInt adminPort;
  private final OptionalLong pid;
  private final long startNanos;
  private final Duration readyAfter;
  private final Stay stay;
  private final Optional<Process> process;
  private final Optional<Path> directory;
  private final Children children;

  private RunningBroker(
      String host,
      int port,
      OptionalInt adminPort,
      OptionalLong pid,
      long startNanos,
      Duration readyAfter,
      Stay stay,
      Optional<Process> process,
      Optional<Path> directory,
      Children children) {
    this.host = host;
    this.port = port;
    this.adminPort = adminPort;
    this.pid = pid;
    this.startNanos = startNanos;
    this.readyAfter = readyAfter;
    this.stay = stay;
    this.process = process;
    this.directory = directory;
    this.children = children;
  }

  /// The timeouts for a broker's startup and shutdown, and whether its data is kept after it stops.
  record Stay(Duration toGetReady, Duration toEnd, boolean kept) {
    static final Stay USUAL = new Stay(Duration.ofSeconds(60), Duration.ofSeconds(15), false);

    /// For a broker with a large store that is kept. The caller must delete the directory.
    static final Stay KEPT = new Stay(Duration.ofMinutes(10), Duration.ofMinutes(5), true);

    /// For a broker with a large store that is deleted when the broker stops.
    static final Stay LONG = new Stay(Duration.ofMinutes(10), Duration.ofMinutes(5), false);
  }

  static RunningBroker start(Broker broker, Path directory, Pinning pinning, Children children)
      throws IOException, InterruptedException {
    return start(broker, directory, Stay.USUAL, pinning, children);
  }

  static RunningBroker start(
      Broker broker, Path directory, Stay stay, Pinning pinning, Children children)
      throws IOException, InterruptedException {
    return switch (broker) {
      case Existing existing ->
          new RunningBroker(
              existing.host(),
              existing.port(),
              OptionalInt.empty(),
              existing.pid(),
              System.nanoTime(),
              Duration.ZERO,
              stay,
              Optional.empty(),
              Optional.empty(),
              children);
      case Launched launched -> launch(launched, directory, stay, pinning, children);
    };
  }

  private static RunningBroker launch(
      Launched broker, Path directory, Stay stay, Pinning pinning, Children children)
      throws IOException, InterruptedException {
    List<String> failures = new ArrayList<>();
    while (failures.size() < STARTS_MAX) {
      Files.createDirectories(directory);
      children.storeIn(directory);
      Path log = directory.resolveSibling(directory.getFileName() + ".log");
      Seat seat = new Seat(directory, freePort(), freePort());
      Launch launch = broker.launch(seat);
      List<String> command = new ArrayList<>(pinning.broker());
      command.addAll(launch.command());
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.directory(directory.toFile());
      builder.environment().putAll(launch.environment());
      CompletableFuture<Long> ready = new CompletableFuture<>();
      long startNanos = System.nanoTime();
      Process process = children.start(builder);
      Thread.ofPlatform()
          .daemon()
          .name("log of " + broker.name())
          .start(() -> copyOutput(process, log, launch.ready(), ready));
      try {
        long at = ready.get(stay.toGetReady().toMillis(), TimeUnit.MILLISECONDS);
        return new RunningBroker(
            "127.0.0.1",
            seat.port(),
            OptionalInt.of(seat.adminPort()),
            OptionalLong.of(process.pid()),
            startNanos,
            Duration.ofNanos(at - startNanos),
            stay,
            Optional.of(process),
            Optional.of(directory),
            children);
      } catch (ExecutionException notReady) {
        failures.add(String.valueOf(notReady.getMessage()));
      } catch (TimeoutException tooLong) {
        failures.add("not ready after " + stay.toGetReady().toSeconds() + " s");
      }
      children.end(process, stay.toEnd());
      if (!stay.kept()) {
        deleteTree(directory);
      }
    }
    throw new IOException(
        broker.name() + " did not start in " + STARTS_MAX + " attempts: " + failures.getLast());
  }

  /// Copies the process's output to the log until the output ends. Completes `ready` when a line
  /// matches `readyLine`.
  private static void copyOutput(
      Process process, Path log, Pattern readyLine, CompletableFuture<Long> ready) {
    String last = "no output";
    int room = LOG_CHARACTERS_MAX;
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        BufferedWriter copy = Files.newBufferedWriter(log)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (!ready.isDone() && readyLine.matcher(line).find()) {
          ready.complete(System.nanoTime());
        }
        last = line;
        if (room >= line.length()) {
          copy.write(line);
          copy.newLine();
          room -= line.length();
        }
      }
      ready.completeExceptionally(
          new IOException(
              "it ended before it was ready; its last line: " + last + " (" + log + ")"));
    } catch (IOException broken) {
      ready.completeExceptionally(broken);
    }
  }

  /// Returns a free port from 20000 to 29999. This is outside the ephemeral range, so no client
  /// socket takes the port by chance.
  static int freePort() throws IOException {
    int lastTaken = 0;
    for (int attempt = 0; attempt < 100; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 30_000);
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return port;
      } catch (BindException taken) {
        lastTaken = port;
      }
    }
    throw new IOException(
        "no free port found between 20000 and 29999 in 100 attempts; the last tried: " + lastTaken);
  }

  String host() {
    return host;
  }

  int port() {
    return port;
  }

  /// Returns the free port that was chosen for the broker's admin interface.
  OptionalInt adminPort() {
    return adminPort;
  }

  OptionalLong pid() {
    return pid;
  }

  /// Returns the time from the start of the process until it printed its ready line.
  Duration readyAfter() {
    return readyAfter;
  }

  /// Returns the `System.nanoTime()` at which the process was started.
  long startNanos() {
    return startNanos;
  }

  /// Kills the broker without a graceful shutdown, and leaves its data as it is. Unlike in a power
  /// cut, data that the broker has written but not synced survives.
  void kill() throws InterruptedException {
    if (process.isPresent()) {
      process.get().destroyForcibly();
      children.end(process.get(), stay.toEnd());
    }
  }

  boolean isAlive() {
    return process.map(Process::isAlive).orElse(true);
  }

  /// Stops the broker and deletes its data, unless [Stay#kept] is set. The log file is always kept.
  @Override
  public void close() throws IOException {
    try {
      if (process.isPresent() && !children.end(process.get(), stay.toEnd())) {
        System.err.println(
            "  process " + process.get().pid() + " had to be ended by force: SIGTERM did not do");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a broker ended");
    }
    if (directory.isPresent() && !stay.kept()) {
      deleteTree(directory.get());
    }
  }

  static void deleteTree(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> all = Files.walk(directory)) {
      all.sorted(Comparator.reverseOrder())
          .forEach(
              path -> {
                try {
                  Files.deleteIfExists(path);
                } catch (IOException failure) {
                  throw new UncheckedIOException(failure);
                }
              });
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }
}
