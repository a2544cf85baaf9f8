package io.relais.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A server process that a test has started. Its output is read continuously. The process is killed
/// by its process ID when this JVM exits, if not before.
///
/// Owner: any thread; the buffered output is guarded by its own lock. Keeps the last 400 lines.
public final class ServerProcess implements AutoCloseable {
  private static final int LINES_MAX = 400;

  /// The startup timeout, long enough for a heavily loaded machine.
  private static final Duration START_MAX = Duration.ofMinutes(5);

  private static final Duration STOP_MAX = Duration.ofSeconds(15);

  private final String name;
  private final Process process;
  private final Thread shutdownHook;
  private final Thread reader;
  private final Deque<String> lines = new ArrayDeque<>();
  private final CompletableFuture<String> ready = new CompletableFuture<>();

  private ServerProcess(String name, Process process, Predicate<String> readyLine) {
    this.name = name;
    this.process = process;
    this.shutdownHook = new Thread(process::destroyForcibly, "end of " + name);
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    // Use a platform thread, because reading a process's pipe would block a carrier thread that
    // virtual threads need.
    this.reader =
        Thread.ofPlatform().daemon().name("output of " + name).start(() -> read(readyLine));
  }

  /// Starts a program without waiting for it; see [#awaitReady()].
  ///
  /// @param readyLine matches the line of output that shows that the server is ready
  public static ServerProcess start(
      String name, List<String> command, Path directory, Predicate<String> readyLine) {
    return start(name, command, directory, Map.of(), readyLine);
  }

  /// @param environment variables to add to this JVM's environment
  public static ServerProcess start(
      String name,
      List<String> command,
      Path directory,
      Map<String, String> environment,
      Predicate<String> readyLine) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().putAll(environment);
    try {
      Process process = builder.start();
      return new ServerProcess(name, process, readyLine);
    } catch (IOException e) {
      throw new UncheckedIOException(name + " does not start: " + command, e);
    }
  }

  private void read(Predicate<String> readyLine) {
    try (var in = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        synchronized (lines) {
          if (lines.size() == LINES_MAX) {
            lines.removeFirst();
          }
          lines.addLast(line);
        }
        if (readyLine.test(line)) {
          ready.complete(line);
        }
      }
      ready.completeExceptionally(new IOException(name + " ended before it was ready"));
    } catch (IOException e) {
      ready.completeExceptionally(e);
    }
  }

  /// @return the line of output that shows that the server is ready
  /// @throws AssertionError if the process exits before it is ready, or takes more than five
  ///   minutes
  public String awaitReady() {
    try {
      return ready.get(START_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      close();
      throw new AssertionError(name + " was not ready in time; its output:\n" + output(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      close();
      throw new AssertionError("interrupted while " + name + " started", e);
    }
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /// Returns the most recent output of the process, including standard error.
  public String output() {
    synchronized (lines) {
      return String.join("\n", lines);
    }
  }

  /// Sends SIGTERM and waits for the process to exit.
  ///
  /// @return the exit code, or null if the process was killed because it did not exit within 15 s
  public @Nullable Integer terminate() {
    process.destroy();
    try {
      if (process.waitFor(STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
        return process.exitValue();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
    return null;
  }

  /// Sends SIGKILL.
  public void kill() {
    process.destroyForcibly();
  }

  /// Waits for the process to exit by itself.
  ///
  /// @return the exit code
  /// @throws AssertionError if the process is still running after the given time
  public int awaitEnd(Duration within) {
    try {
      if (process.waitFor(within.toMillis(), TimeUnit.MILLISECONDS)) {
        reader.join(STOP_MAX); // read the last output before anything closes the stream
        return process.exitValue();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new AssertionError(name + " still runs after " + within + "; its output:\n" + output());
  }

  @Override
  public void close() {
    if (process.isAlive()) {
      terminate();
    }
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // the JVM is shutting down, so the hook can no longer be removed, and the JVM runs it
      process.destroyForcibly();
    }
  }

  /// Returns a free loopback port. The port 100 above it is free too, for a server that needs two.
  /// Both are below the system's ephemeral port range, so they stay free while a server restarts.
  public static int freePort() {
    return PortRange.OWN.next();
  }
}
