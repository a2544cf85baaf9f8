package io.relais.cli.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One node of the trial cluster, as a process of its own.
///
/// Owner: the thread of the command, then its keeper; the JVM's shutdown thread ends it.
final class NodeProcess {
  private static final int END_SECONDS = 10;

  final String name;
  final int port;
  private final int webSocketPort;
  final int adminPort;
  private final Path folder;
  private final List<String> settings;
  private volatile @Nullable Process process;
  private boolean isOver;

  /// @param folder for the data and the log
  /// @param settings as for `relais start --set`
  NodeProcess(
      String name, int port, int webSocketPort, int adminPort, Path folder, List<String> settings) {
    this.name = name;
    this.port = port;
    this.webSocketPort = webSocketPort;
    this.adminPort = adminPort;
    this.folder = folder;
    this.settings = settings;
  }

  /// Starts the process with the options of this JVM.
  ///
  /// @return completed when clients can connect. If the process ends before that, it contains the
  ///   reason; otherwise, it is empty
  CompletableFuture<String> start() throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.relais.cli.Main"));
    command.addAll(List.of("start", "--listen", "127.0.0.1:" + port));
    command.addAll(List.of("--listen", "websocket://127.0.0.1:" + webSocketPort));
    command.addAll(List.of("--set", "admin.bind=127.0.0.1:" + adminPort));
    command.addAll(List.of("--set", "data=" + folder.resolve("data"), "--set", "node.id=" + name));
    for (String setting : settings) {
      command.addAll(List.of("--set", setting));
    }
    Process started = start(command);
    var ready = new CompletableFuture<String>();
    Thread.ofVirtual().name("output of " + name).start(() -> read(started, ready));
    return ready;
  }

  private synchronized Process start(List<String> command) throws IOException {
    if (isOver) {
      throw new IOException(name + " does not start, because the command ends");
    }
    Files.createDirectories(folder);
    Process started =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .start();
    process = started;
    return started;
  }

  private void read(Process started, CompletableFuture<String> ready) {
    try (BufferedReader out = started.inputReader()) {
      for (String line; (line = out.readLine()) != null; ) {
        if (line.startsWith("Relais is ready")) {
          ready.complete("");
        }
      }
      if (!ready.isDone()) { // quote the log, because it may be deleted at the end
        String last = Files.readString(log()).lines().reduce("", (_, next) -> next);
        ready.complete("%s could not start. Its log ends with:%n  %s".formatted(name, last));
      }
    } catch (IOException e) {
      ready.complete("Cannot read the output of " + name + ": " + e.getMessage());
    }
  }

  Path log() {
    return folder.resolve("log");
  }

  boolean isAlive() {
    Process now = process;
    return now != null && now.isAlive();
  }

  /// Waits until the process has ended.
  ///
  /// @return false if [#end] was the reason
  boolean awaitDeath() throws InterruptedException {
    Process now = process;
    if (now != null) {
      now.waitFor();
    }
    return !isOver();
  }

  synchronized boolean isOver() {
    return isOver;
  }

  long pid() {
    Process now = process;
    return now == null ? 0 : now.pid();
  }

  /// Tells the process to end. It does not start again.
  synchronized void end() {
    isOver = true;
    Process now = process;
    if (now != null) {
      now.destroy();
    }
  }

  /// Waits for the end, and kills the process if it takes too long.
  void awaitEnd() throws InterruptedException {
    Process now = process;
    if (now != null && !now.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
      now.destroyForcibly().waitFor();
    }
  }
}
