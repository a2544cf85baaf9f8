package io.relais.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/// Booted Debian machines with systemd, sshd and sudo. They can reach each other and this machine,
/// but nothing else. `apt-get update && apt-get install docker.io` works on them.
///
/// The script `testing/system-tests/hosts` does the work. It also removes the hosts if this JVM
/// dies.
///
/// Owner: any thread.
public final class Hosts implements AutoCloseable {
  private static final String SCRIPT =
      Commands.inRepository("testing/system-tests/hosts").toString();
  private static final String READY = "ready ";
  private static final int START_MINUTES_MAX = 15;

  private final Path folder;
  private final Process holder;
  private final String network;

  private Hosts(Path folder, Process holder, String network) {
    this.folder = folder;
    this.holder = holder;
    this.network = network;
  }

  /// Boots the hosts and waits until sshd responds on all of them. Skips the test if this machine
  /// cannot boot them.
  public static Hosts start(int count) {
    assumePossible();
    Path folder =
        Path.of(System.getProperty("java.io.tmpdir"), "relais-hosts." + UUID.randomUUID());
    try {
      Process holder =
          new ProcessBuilder(SCRIPT, "hold", folder.toString(), Integer.toString(count))
              .redirectErrorStream(true)
              .start();
      return new Hosts(folder, holder, awaitNetwork(holder));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Skips the test unless it runs as root, on a kernel that allows containers.
  public static void assumePossible() {
    String refusal = Commands.run("sh", "-c", "\"$0\" check || test $? = 1", SCRIPT);
    Assumptions.assumeTrue(refusal.isEmpty(), refusal);
  }

  private static String awaitNetwork(Process holder) throws IOException {
    CompletableFuture<Void> limit =
        CompletableFuture.runAsync(
            () -> holder.descendants().forEach(ProcessHandle::destroy),
            CompletableFuture.delayedExecutor(START_MINUTES_MAX, TimeUnit.MINUTES));
    try {
      BufferedReader lines = holder.inputReader(UTF_8);
      StringBuilder output = new StringBuilder();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(READY)) {
          return line.substring(READY.length());
        }
        output.append('\n').append(line);
      }
      throw new AssertionError("the hosts did not start:" + output);
    } finally {
      limit.cancel(false);
    }
  }

  /// The private SSH key that lets root log in on all hosts.
  public Path key() {
    return folder.resolve("key");
  }

  /// Returns the value for the `folder` variable of the Terraform module in
  /// `testing/system-tests/terraform`, which adds hosts.
  public Path folder() {
    return folder;
  }

  /// @param number the zero-based index of the host
  public Host host(int number) {
    return new Host(folder.toString(), Integer.toString(number), network + "." + (10 + number));
  }

  @Override
  public void close() {
    try {
      holder.getOutputStream().close();
      if (!Commands.awaitEnd(holder) || holder.exitValue() != 0) {
        throw new AssertionError(
            "cannot remove the hosts: " + holder.inputReader(UTF_8).readAllAsString());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// One of the machines.
  public static final class Host {
    private final String folder;
    private final String number;
    private final String address;

    private Host(String folder, String number, String address) {
      this.folder = folder;
      this.number = number;
      this.address = address;
    }

    public String address() {
      return address;
    }

    /// Runs a script as root with `sh -e`, without SSH. Fails unless the exit code is 0.
    ///
    /// @return standard output and standard error, without leading and trailing whitespace
    public String run(String script) {
      return Commands.run(SCRIPT, "run", folder, number, script).strip();
    }

    /// Copies a file to the host and makes it world-readable.
    public void put(Path file, String path) {
      String script = "install -D -m 644 /dev/stdin '" + path + "'";
      Commands.run(
          new ProcessBuilder(SCRIPT, "run", folder, number, script).redirectInput(file.toFile()));
    }

    /// Kills all processes on the host at once, without closing their connections. Files are kept.
    public void kill() {
      Commands.run(SCRIPT, "kill", folder, number);
    }

    /// Boots the host after [#kill()], and waits until sshd responds.
    public void boot() {
      Commands.run(SCRIPT, "boot", folder, number);
    }

    /// Drops all packets from and to the host. [#run] still works.
    public void cutOff() {
      Commands.run(SCRIPT, "cut-off", folder, number);
    }

    public void reconnect() {
      Commands.run(SCRIPT, "reconnect", folder, number);
    }

    @Override
    public String toString() {
      return address;
    }
  }
}
