package io.relais.systemtests.hostile;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/// The resident memory of another process, as reported by the kernel.
public record ResidentMemory(long pid) {
  private static final Duration RETURN_MAX = Duration.ofSeconds(30);

  /// Returns VmRSS in MiB.
  public int mebibytes() {
    return mebibytes("VmRSS:");
  }

  /// Returns the resident memory in MiB without file-backed pages, which the kernel can evict.
  public int anonymousMebibytes() {
    return mebibytes("RssAnon:");
  }

  private int mebibytes(String field) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
        if (line.startsWith(field)) {
          return Integer.parseInt(line.replaceAll("\\D", "")) / 1024;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("process " + pid + " is gone", e);
    }
    throw new IllegalStateException("process " + pid + " has no " + field);
  }

  /// Triggers a full garbage collection in the process. The serial collector's heap never shrinks
  /// between collections, so this separates live memory from uncollected garbage.
  public void collect() {
    try {
      Process jcmd =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                  "-J-XX:TieredStopAtLevel=1",
                  "-J-XX:+UseSerialGC",
                  String.valueOf(pid),
                  "GC.run")
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectErrorStream(true)
              .start();
      if (!jcmd.waitFor(20, TimeUnit.SECONDS) || jcmd.exitValue() != 0) {
        jcmd.destroyForcibly();
        throw new AssertionError("jcmd " + pid + " GC.run did not succeed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while jcmd ran", e);
    }
  }

  /// Returns the first lines of the heap's class histogram.
  public String largestClasses() {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    return String.join(
        "\n",
        Commands.run(jcmd, String.valueOf(pid), "GC.class_histogram").lines().limit(10).toList());
  }

  /// Waits up to 30 s until the resident memory is at most the given number of MiB.
  public void awaitAtMost(int mebibytes) {
    Awaitility.await("resident memory of at most " + mebibytes + " MiB")
        .atMost(RETURN_MAX)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .pollInSameThread()
        .untilAsserted(
            () -> {
              collect();
              int now = mebibytes();
              if (now > mebibytes) {
                throw new AssertionError(
                    "%d MiB are resident, more than %d".formatted(now, mebibytes));
              }
            });
  }
}
