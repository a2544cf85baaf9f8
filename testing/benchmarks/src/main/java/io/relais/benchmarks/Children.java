package io.relais.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Tracks the child processes of a benchmark run, so that none outlives the run, even after an
/// error or Ctrl-C. Their data directories are deleted too.
///
/// Owner: any thread. The object's own lock guards its state.
final class Children {
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final Set<Process> alive = new LinkedHashSet<>();
  private final Set<Path> stores = new LinkedHashSet<>();
  private final Set<Path> keptDirectories = new LinkedHashSet<>();
  private boolean ending;

  private Children() {}

  static Children endedAtExit() {
    Children children = new Children();
    Runtime.getRuntime().addShutdownHook(new Thread(children::endAll, "end-children"));
    return children;
  }

  synchronized Process start(ProcessBuilder builder) throws IOException {
    if (ending) {
      throw new RunInterruptedException();
    }
    Process process = builder.start();
    alive.add(process);
    return process;
  }

  /// Registers a directory to be deleted at the end of the run, if it still exists then.
  synchronized void storeIn(Path directory) {
    if (keptDirectories.stream().noneMatch(directory::startsWith)) {
      stores.add(directory);
    }
  }

  /// Protects a directory from cleanup: later calls of [#storeIn] do not register anything below it
  /// for deletion.
  synchronized void keep(Path directory) {
    keptDirectories.add(directory);
  }

  /// Whether the whole run is shutting down, in which case the exit of a child process is not a
  /// failure.
  synchronized boolean isEnding() {
    return ending;
  }

  /// Asks a process to exit, and kills it if it is still running after `timeout`. Returns false if
  /// it had to be killed.
  boolean end(Process process, Duration timeout) throws InterruptedException {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroy();
    boolean exited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    descendants.forEach(ProcessHandle::destroyForcibly);
    if (!exited) {
      process.destroyForcibly();
      process.waitFor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    synchronized (this) {
      alive.remove(process);
    }
    return exited;
  }

  private void endAll() {
    List<Process> left;
    List<Path> stored;
    synchronized (this) {
      ending = true;
      left = List.copyOf(alive);
      stored = List.copyOf(stores);
    }
    left.forEach(Process::destroy);
    for (Process process : left) {
      try {
        end(process, EXIT_TIMEOUT);
      } catch (InterruptedException interrupted) {
        process.destroyForcibly();
        Thread.currentThread().interrupt();
      }
    }
    for (Path directory : stored) {
      try {
        RunningBroker.deleteTree(directory);
      } catch (IOException failure) {
        System.err.println("could not delete " + directory + ": " + failure);
      }
    }
  }

  /// Thrown when the run is shutting down, so that no more processes are started.
  static final class RunInterruptedException extends RuntimeException {
    RunInterruptedException() {
      super("the run is ending");
    }
  }
}
