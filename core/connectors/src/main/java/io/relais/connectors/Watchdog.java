package io.relais.connectors;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.relais.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Aborts a write to a server that has stopped reading. Sockets have a timeout only for reads, so
/// the work runs on a virtual thread, where an interrupt closes a blocked socket.
///
/// Owner: the thread that calls [#run], which waits until the work has finished.
public final class Watchdog {
  public interface Work {
    /// @param onProgress must be called after each message
    void run(Runnable onProgress) throws IOException, InterruptedException;
  }

  /// The number of progress checks per timeout period.
  private static final int CHECKS = 10;

  private final Duration timeout;
  private final AtomicInteger checksWithoutProgress = new AtomicInteger();

  private Watchdog(Duration timeout) {
    this.timeout = timeout;
  }

  /// Runs the work, and allows twice the timeout for each message: once for sending it, and once
  /// for the response.
  public static void run(Remote remote, Work work) throws IOException, InterruptedException {
    var watchdog = new Watchdog(remote.timeout().multipliedBy(2));
    try (var thread =
        Executors.newThreadPerTaskExecutor(Threads.light().name("relais-send").factory())) {
      watchdog.await(
          thread.submit(
              () -> {
                work.run(() -> watchdog.checksWithoutProgress.set(0));
                return true;
              }));
    }
  }

  private void await(Future<?> pending) throws IOException, InterruptedException {
    try {
      while (!endsInTime(pending)) {
        if (checksWithoutProgress.incrementAndGet() > CHECKS) {
          throw new IOException(
              "it did not accept a message within %d ms".formatted(timeout.toMillis()));
        }
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default -> throw new IllegalStateException("Sending has failed", e);
      }
    } finally {
      pending.cancel(true);
    }
  }

  private boolean endsInTime(Future<?> pending) throws ExecutionException, InterruptedException {
    try {
      pending.get(timeout.toNanos() / CHECKS, NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }
}
