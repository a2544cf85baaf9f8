package io.relais.features.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Solves DNS-01 challenges by running a hook program. The program gets the same arguments that the
/// `exec` provider of lego and Traefik passes.
///
/// @param delay the time for a record to reach all name servers
record DnsSolver(Path hook, Duration delay) implements Solver {
  private static final Logger LOG = LoggerFactory.getLogger(DnsSolver.class);
  private static final Duration RUN_MAX = Duration.ofMinutes(2);
  private static final int LOGGED_BYTES_MAX = 4_000;

  @Override
  public String type() {
    return Dns01Challenge.TYPE;
  }

  @Override
  public void present(Proof proof) throws IOException, InterruptedException {
    run("present", proof);
    Thread.sleep(delay);
  }

  @Override
  public void cleanUp(Proof proof) throws IOException, InterruptedException {
    run("cleanup", proof);
  }

  @Override
  public String advice(String domain) {
    return "check that acme.dns-hook sets the TXT record _acme-challenge.%s, or raise acme.dns-wait"
        .formatted(domain);
  }

  private void run(String action, Proof proof) throws IOException, InterruptedException {
    Process process = start(action, proof.name(), proof.value());
    try {
      process.getOutputStream().close();
      Thread.ofPlatform().daemon().name("relais-dns-hook").start(() -> logOutput(process));
      if (!process.waitFor(RUN_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException(
            "`%s %s` did not finish within %d minutes"
                .formatted(hook, action, RUN_MAX.toMinutes()));
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "`%s %s` failed with exit code %d; see the log for its output"
                .formatted(hook, action, process.exitValue()));
      }
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }

  private Process start(String action, String name, String value) throws IOException {
    try {
      return new ProcessBuilder(hook.toAbsolutePath().toString(), action, name, value)
          .redirectErrorStream(true)
          .start();
    } catch (IOException e) {
      throw new IOException(
          e.getMessage()
              + "; its first line must name an installed program, like #!/bin/sh, and must not have a"
              + " Windows line ending (CRLF)",
          e);
    }
  }

  /// Logs the hook's output. The output is not included in the alarm, because it may contain the
  /// DNS provider's token.
  private static void logOutput(Process process) {
    try (InputStream output = process.getInputStream()) {
      new String(output.readNBytes(LOGGED_BYTES_MAX), UTF_8)
          .lines()
          .filter(line -> !line.isBlank())
          .forEach(line -> LOG.info("acme.dns-hook: {}", line));
      output.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      LOG.debug("Cannot read the output of acme.dns-hook: {}", e.getMessage());
    }
  }
}
