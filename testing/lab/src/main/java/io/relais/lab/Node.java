package io.relais.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.relais.lab.Event.Kind;
import io.relais.testkit.Commands;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.FaultyDisk.Remains;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A process of Relais on a machine with its own network, disk and clock.
///
/// Owner: its monitor.
final class Node {
  /// A node notices within this time that its clock has been set.
  static final Duration CLOCK_DELAY = Duration.ofSeconds(1);

  private static final Duration STOP_MAX = Duration.ofSeconds(60);
  private static final int TAIL_BYTES = 4_000;

  private final int number;
  private final Path folder;
  private final Path log;
  private final Network network;
  private final Dns dns;
  private final History history;
  private final Supplier<List<String>> options;
  private final Path faketime = findFaketime();
  private List<String> program;
  private FaultyDisk disk;
  private long checkedOutputBytes;
  private Network.@Nullable Machine machine; // null: it has no power
  private @Nullable Process process; // null: the lab has ended it

  /// @param program the `relais` command
  /// @param options of `relais start`
  Node(
      int number,
      Path home,
      Network network,
      Dns dns,
      History history,
      List<String> program,
      Supplier<List<String>> options)
      throws IOException {
    this.number = number;
    this.folder = home.resolve(name());
    this.log = home.resolve(name() + ".log");
    this.network = network;
    this.dns = dns;
    this.history = history;
    this.program = program;
    this.options = options;
    this.disk = new FaultyDisk(Files.createDirectories(folder.resolve("storage")));
    setClock(0);
  }

  private static Path findFaketime() throws IOException {
    try (Stream<Path> below = Files.list(Path.of("/usr/lib"))) {
      return Stream.concat(below, Stream.of(Path.of("/usr/lib"), Path.of("/usr/lib64")))
          .map(libraries -> libraries.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() -> new IOException("The lab needs the package libfaketime"));
    }
  }

  static String name(int number) {
    return "n" + number;
  }

  String name() {
    return name(number);
  }

  int number() {
    return number;
  }

  synchronized FaultyDisk disk() {
    return disk;
  }

  synchronized Path data() {
    return disk.watched().resolve("data");
  }

  /// Takes effect at the next start.
  synchronized void install(List<String> otherProgram) {
    program = otherProgram;
  }

  /// Does not wait until the node is ready.
  synchronized void start() throws IOException {
    if (machine == null) {
      machine = network.boot(number);
    }
    tell("starts " + name());
    process = launch(machine, "start");
  }

  /// Runs `relais cluster recover` for the stopped node.
  void recover() throws IOException, InterruptedException, Stuck {
    Process command;
    synchronized (this) {
      tell("recovers " + name());
      command = launch(Objects.requireNonNull(machine), "cluster", "recover");
    }
    if (!command.waitFor(Cluster.READY_MAX) || command.exitValue() != 0) {
      throw new Stuck(name() + " cannot be recovered: " + lastLine());
    }
  }

  /// Runs a command of `relais` with the settings of this node.
  private Process launch(Network.Machine on, String... words) throws IOException {
    Map<String, String> variables = new HashMap<>(disk.environment());
    variables.merge("LD_PRELOAD", faketime.toString(), (first, second) -> first + " " + second);
    variables.put("FAKETIME_TIMESTAMP_FILE", folder.resolve("clock").toString());
    variables.put("FAKETIME_CACHE_DURATION", Long.toString(CLOCK_DELAY.toSeconds()));
    variables.put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    variables.put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    variables.put("NO_FAKE_STAT", "1");
    variables.put("JAVA_TOOL_OPTIONS", dns.jvmOption());
    variables.put("RELAIS_ADMIN_PASSWORD", Api.PASSWORD);
    // In a session of its own, so that Ctrl-C reaches only the lab.
    List<String> command = new ArrayList<>(List.of("setsid", "env"));
    variables.forEach((key, value) -> command.add(key + "=" + value));
    command.addAll(program);
    command.addAll(List.of(words));
    command.addAll(options.get());
    command.addAll(List.of("--set", "data=" + data()));
    return new ProcessBuilder(on.command(command))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /// Starts the node again if it has ended by itself, as systemd does.
  synchronized void supervise() throws IOException {
    if (process != null && !process.isAlive()) {
      recordEnd(process);
      start();
    }
  }

  /// Whether its process exists and is not paused.
  synchronized boolean isRunning() throws IOException {
    if (process == null || !process.isAlive()) {
      return false;
    }
    return !Files.readString(Path.of("/proc/" + process.pid() + "/status")).contains("State:\tT");
  }

  /// Allows the node to end by itself in this round.
  void endanger() {
    history.record(name(), Kind.ENDANGERED, 0, "");
  }

  private void recordEnd(Process ended) throws IOException {
    history.record(name(), Kind.STOPPED, ended.exitValue(), lastLine());
  }

  private String lastLine() throws IOException {
    List<String> lines = tail().lines().filter(line -> !line.matches("|\\s.*|--- .*")).toList();
    return lines.isEmpty() ? "" : lines.getLast();
  }

  /// The end of its output.
  String tail() throws IOException {
    return outputFrom(Math.max(0, outputBytes() - TAIL_BYTES));
  }

  /// Whether a start has found damage since the last call.
  synchronized boolean hasReportedDamage() throws IOException {
    String output = outputFrom(checkedOutputBytes);
    checkedOutputBytes += output.getBytes(UTF_8).length;
    return output.contains("The data of this node is damaged")
        || output.contains("continues from its last checkpoint");
  }

  long outputBytes() throws IOException {
    return Files.size(log);
  }

  String outputFrom(long position) throws IOException {
    try (InputStream output = Files.newInputStream(log)) {
      output.skipNBytes(position);
      return new String(output.readAllBytes(), UTF_8);
    }
  }

  /// Writes what the lab does between the lines of the node.
  synchronized void tell(String action) throws IOException {
    Files.writeString(log, "--- the lab " + action + "\n", CREATE, APPEND);
  }

  synchronized void signal(String signal) {
    if (process != null) {
      // It may have just ended. Then the supervisor reports that.
      Commands.run("sh", "-c", "kill -s " + signal + " " + process.pid() + " || true");
    }
  }

  /// Sends SIGKILL to all of them at once, and waits until they have ended.
  static void kill(List<Node> nodes) throws IOException, InterruptedException {
    List<Process> killed = new ArrayList<>();
    for (Node node : nodes) {
      Process nodeProcess = node.release();
      if (nodeProcess != null) {
        killed.add(nodeProcess.destroyForcibly());
      }
    }
    for (Process nodeProcess : killed) {
      nodeProcess.waitFor();
    }
  }

  /// Sends SIGTERM, and waits until the node has ended.
  void stop() throws IOException, InterruptedException, Stuck {
    Process stopping = release();
    if (stopping != null) {
      stopping.destroy();
      if (!stopping.waitFor(STOP_MAX)) {
        throw new Stuck(name() + " still runs " + STOP_MAX.toSeconds() + " s after SIGTERM");
      }
    }
  }

  /// Ends the supervision.
  ///
  /// @return null if the node does not run
  private synchronized @Nullable Process release() throws IOException {
    Process released = process;
    process = null;
    if (released != null && !released.isAlive()) {
      recordEnd(released);
      return null;
    }
    return released;
  }

  /// Their connections fall silent, and their disks lose what was not synced.
  static void cutPower(List<Node> nodes, Random random) throws IOException, InterruptedException {
    cutPower(nodes, Remains.values()[random.nextInt(Remains.values().length)], random);
  }

  /// @param remains the same for all, because a single lucky disk would hide a missing sync
  static void cutPower(List<Node> nodes, Remains remains, Random random)
      throws IOException, InterruptedException {
    nodes.forEach(Node::unplug);
    kill(nodes);
    for (Node node : nodes) {
      node.loseUnsynced(remains, new Random(random.nextLong()));
    }
  }

  private synchronized void unplug() {
    if (machine != null) {
      machine.unplug();
    }
  }

  private synchronized void loseUnsynced(Remains remains, Random random) throws IOException {
    if (machine != null) {
      machine.discard();
      machine = null;
    }
    tell("simulates a " + disk.cut(remains, random));
  }

  /// Gives a stopped node an empty disk.
  synchronized void replaceDisk() throws IOException {
    deleteDisk();
    disk = new FaultyDisk(Files.createDirectory(folder.resolve("storage")));
  }

  /// Copies the data directory of a running node at one instant, as a volume snapshot does.
  synchronized void takeSnapshot() throws IOException, InterruptedException {
    String snapshot = folder.resolve("snapshot").toString();
    Commands.run("rm", "-rf", snapshot);
    signal("STOP");
    try {
      while (isRunning()) {
        Thread.sleep(10);
      }
      Commands.run("cp", "-a", data().toString(), snapshot);
    } finally {
      signal("CONT");
    }
  }

  /// Gives a stopped node the disk from [#takeSnapshot].
  synchronized void restoreSnapshot() throws IOException {
    replaceDisk();
    Files.move(folder.resolve("snapshot"), data());
    disk.adopt();
  }

  synchronized void deleteDisk() {
    Commands.run("rm", "-r", folder.resolve("storage").toString());
  }

  /// Moves the time of day away from the real one. The monotonic clock runs on.
  synchronized void setClock(long aheadSeconds) throws IOException {
    Path next = Files.writeString(folder.resolve("clock.new"), "%+d\n".formatted(aheadSeconds));
    Files.move(next, folder.resolve("clock"), ATOMIC_MOVE);
  }

  @Override
  public String toString() {
    return name();
  }
}
