package io.relais.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Runs programs and waits for them to exit.
///
/// Limits: 10 minutes per program.
public final class Commands {
  private static final int MINUTES_MAX = 10;

  private Commands() {}

  /// Returns standard output and standard error together. Fails unless the exit code is 0.
  public static String run(String... command) {
    return run(new ProcessBuilder(command).redirectInput(new File("/dev/null")));
  }

  static String run(ProcessBuilder builder) {
    try {
      Path file = Files.createTempFile("relais-command", ".log");
      try {
        Process process = builder.redirectErrorStream(true).redirectOutput(file.toFile()).start();
        boolean hasEnded = awaitEnd(process);
        String output = new String(Files.readAllBytes(file), UTF_8);
        if (!hasEnded || process.exitValue() != 0) {
          String end = hasEnded ? "ended with exit code " + process.exitValue() : "did not end";
          throw new AssertionError(
              String.join(" ", builder.command()) + " " + end + ":\n" + output);
        }
        return output;
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for the process and returns whether it exited in time. If it did not, it is stopped.
  static boolean awaitEnd(Process process) {
    try {
      return process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + process, e);
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
      }
    }
  }

  /// Resolves a path against the repository root, relying on the fact that tests run in their
  /// module's folder.
  public static Path inRepository(String path) {
    return Path.of("../..", path).toAbsolutePath().normalize();
  }

  /// Returns the folder within each module that holds this build's classes, like `target` or
  /// `target/incremental`.
  public static String buildFolder() {
    return System.getProperty("relais.build.folder", "target");
  }
}
