package io.relais.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/// Records in a file when the node was last ready, for the container's health check. With a file,
/// the check needs no second JVM, and works regardless of the API's address and certificates.
///
/// Owner: its own thread, until the process exits.
final class Heartbeat {
  /// The environment variable with which the image names the file.
  static final String VARIABLE = "HEARTBEAT_OF_RELAIS";

  private static final int PERIOD_SECONDS = 5;

  /// A monotonic clock that a shell script can read.
  private static final Path UPTIME = Path.of("/proc/uptime");

  private final Path file;
  private final BooleanSupplier isReady;
  private boolean hasWarned;

  private Heartbeat(Path file, BooleanSupplier isReady) {
    this.file = file;
    this.isReady = isReady;
  }

  /// Starts the heartbeat. Does nothing outside the Docker image.
  static void start(BooleanSupplier isReady) {
    String file = System.getenv(VARIABLE);
    if (file != null) {
      Executors.newSingleThreadScheduledExecutor(
              Thread.ofPlatform().name("relais-heartbeat").daemon().factory())
          .scheduleWithFixedDelay(
              new Heartbeat(Path.of(file), isReady)::beat, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void beat() {
    if (!isReady.getAsBoolean()) {
      return;
    }
    try {
      Path next = Files.writeString(Path.of(file + ".new"), Files.readString(UPTIME));
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      if (!hasWarned) {
        LoggerFactory.getLogger(Heartbeat.class)
            .warn("cannot write {}, so the container will seem unhealthy: {}", file, e.toString());
      }
      hasWarned = true;
    }
  }
}
