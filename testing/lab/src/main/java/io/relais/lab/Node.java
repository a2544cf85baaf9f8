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

/// A Relais process on a simulated machine with its own network, disk and clock.
///
/// Owner: guarded by this object's lock.
final class Node {
  /// The maximum time until a node notices that its clock has been set.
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
  private Network.@Nullable Machine machine; // null while powered off
  private @Nullable Process process; // null if the lab has stopped the process

  /// @param program the `relais` command
  /// @param options supplies the options for `relais start`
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

  /// Replaces the `relais` command. This takes effect at the next start.
  synchronized void install(List<String> otherProgram) {
    program = otherProgram;
  }

  /// Starts the node, without waiting until it is ready.
  synchronized void start() throws IOException {
    if (machine == null) {
      machine = network.boot(number);
    }
    logAction("starts " + name());
    process = launch(machine, "start");
  }

  /// Runs `relais cluster recover` for the stopped node.
  void recover() throws IOException, InterruptedException, StuckException {
    Process command;
    synchronized (this) {
      logAction("recovers " + name());
      command = launch(Objects.requireNonNull(machine), "cluster", "recover");
    }
    if (!command.waitFor(Cluster.READY_MAX) || command.exitValue() != 0) {
      throw new StuckException(name() + " cannot be recovered: " + lastLine());
    }
  }

  /// Runs a `relais` subcommand with the settings of this node.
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
    // Use `setsid` to start a new session, so that Ctrl-C reaches only the lab.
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

  /// Restarts the node if it has exited on its own, as systemd does.
  synchronized void supervise() throws IOException {
    if (process != null && !process.isAlive()) {
      recordExit(process);
      start();
    }
  }

  /// Whether the node's process exists and is not paused.
  synchronized boolean isRunning() throws IOException {
    if (process == null || !process.isAlive()) {
      return false;
    }
    return !Files.readString(Path.of("/proc/" + process.pid() + "/status")).contains("State:\tT");
  }

  /// Records that an injected fault may make the node exit, so that an exit during this test round
  /// does not count as a failure.
  void endanger() {
    history.record(name(), Kind.ENDANGERED, 0, "");
  }

  private void recordExit(Process ended) throws IOException {
    history.record(name(), Kind.STOPPED, ended.exitValue(), lastLine());
  }

  private String lastLine() throws IOException {
    List<String> lines = tail().lines().filter(line -> !line.matches("|\\s.*|--- .*")).toList();
    return lines.isEmpty() ? "" : lines.getLast();
  }

  /// Returns the end of the node's output.
  String tail() throws IOException {
    return outputFrom(Math.max(0, outputBytes() - TAIL_BYTES));
  }

  /// Whether the node has reported damaged data at startup since the previous call.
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

  /// Appends a line about the lab's action to the node's log.
  synchronized void logAction(String action) throws IOException {
    Files.writeString(log, "--- the lab " + action + "\n", CREATE, APPEND);
  }

  synchronized void signal(String signal) {
    if (process != null) {
      // The process may have just exited. In that case, the supervisor reports the exit.
      Commands.run("sh", "-c", "kill -s " + signal + " " + process.pid() + " || true");
    }
  }

  /// Sends SIGKILL to all given nodes at once, and waits until they have exited.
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

  /// Sends SIGTERM, and waits until the node has exited.
  void stop() throws IOException, InterruptedException, StuckException {
    Process stopping = release();
    if (stopping != null) {
      stopping.destroy();
      if (!stopping.waitFor(STOP_MAX)) {
        throw new StuckException(
            name() + " still runs " + STOP_MAX.toSeconds() + " s after SIGTERM");
      }
    }
  }

  /// Stops supervising the node's process.
  ///
  /// @return the process, or null if the node is not running
  private synchronized @Nullable Process release() throws IOException {
    Process released = process;
    process = null;
    if (released != null && !released.isAlive()) {
      recordExit(released);
      return null;
    }
    return released;
  }

  /// Simulates a power cut. The nodes' connections go silent, and their disks lose unsynced data.
  static void cutPower(List<Node> nodes, Random random) throws IOException, InterruptedException {
    cutPower(nodes, Remains.values()[random.nextInt(Remains.values().length)], random);
  }

  /// @param remains which unsynced data survives. It is the same for all nodes, because if even one
  ///   disk kept its data, the lab would not notice that the nodes failed to sync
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
    logAction("simulates a " + disk.cut(remains, random));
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

  /// Restores a stopped node's data directory from the copy that [#takeSnapshot] made.
  synchronized void restoreSnapshot() throws IOException {
    replaceDisk();
    Files.move(folder.resolve("snapshot"), data());
    disk.adopt();
  }

  synchronized void deleteDisk() {
    Commands.run("rm", "-r", folder.resolve("storage").toString());
  }

  /// Offsets the node's system clock from the real time. The monotonic clock is not affected.
  synchronized void setClock(long aheadSeconds) throws IOException {
    Path next = Files.writeString(folder.resolve("clock.new"), "%+d\n".formatted(aheadSeconds));
    Files.move(next, folder.resolve("clock"), ATOMIC_MOVE);
  }

  @Override
  public String toString() {
    return name();
  }
}
