package io.relais.lab;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The background threads of a run. They run until the process exits.
///
/// Owner: any thread.
final class Threads {
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /// Starts a thread that repeats a step until the step fails.
  void repeat(String name, Duration pause, Step step) {
    Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(
            () -> {
              try {
                while (true) {
                  step.run();
                  Thread.sleep(pause);
                }
              } catch (IOException | InterruptedException | RuntimeException | Error e) {
                failure.compareAndSet(null, new IOException(name + " has failed: " + e, e));
              }
            });
  }

  /// Throws the first failure of a background thread, because a run proves nothing if one of its
  /// clients has died unnoticed.
  void requireAllRunning() throws IOException {
    IOException first = failure.get();
    if (first != null) {
      throw first;
    }
  }
}
