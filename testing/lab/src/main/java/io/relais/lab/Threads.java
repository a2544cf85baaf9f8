package io.relais.lab;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The background work of a run. It ends with the process.
///
/// Owner: any thread.
final class Threads {
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /// Runs a step again and again, until it fails.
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

  /// A run proves nothing if one of its clients has silently ended.
  void requireAllRunning() throws IOException {
    IOException first = failure.get();
    if (first != null) {
      throw first;
    }
  }
}
