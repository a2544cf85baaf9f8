package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Existing;
import io.relais.benchmarks.Broker.Floor;
import io.relais.benchmarks.Broker.HiveMq;
import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Moquette;
import io.relais.benchmarks.Broker.Mosquitto;
import io.relais.benchmarks.Broker.Nats;
import io.relais.benchmarks.Broker.Relais;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Gives the benchmarks access to the repository: brokers by name, the load generator, and
/// directories for the output of runs.
record Bench(Path root, Children children) {
  /// The timeout for the command that prints a broker's version. It is long because the first such
  /// command for Relais also builds Relais.
  private static final int VERSION_SECONDS = 900;

  static final String WITHOUT_CACHE = "relais-no-cache";

  /// Twenty access rules for topics that the load does not use, followed by one rule that allows
  /// everything.
  private static final List<String> RULES =
      Stream.concat(
              IntStream.range(0, 20)
                  .boxed()
                  .flatMap(
                      i ->
                          Stream.of(
                              "authorization.rules.%d.effect=deny".formatted(i),
                              "authorization.rules.%d.filter=plant/%d/+/state".formatted(i, i))),
              Stream.of("authorization.rules.20.effect=allow", "authorization.rules.20.filter=#"))
          .toList();

  /// The names of all brokers that `testing/benchmarks/run` can compare side by side.
  static final List<String> SIDE_BY_SIDE =
      List.of(
          "relais",
          "relais-memory",
          "relais-rules",
          "mosquitto",
          "hivemq",
          "moquette",
          "nats",
          "floor");

  private static final List<String> UNLIMITED =
      List.of(
          "store=disk",
          "limits.queue-messages=100000000",
          "limits.queue-bytes=64GiB",
          "limits.max-inflight=65535",
          "limits.receive-maximum=65535",
          "limits.retained-messages=10000000");

  Launched broker(String name) {
    return switch (name) {
      case "relais" -> new Relais(name, launcher(), List.of(), "");
      case "relais-memory" -> new Relais(name, launcher(), List.of("store=memory"), "");
      case "relais-rules" -> new Relais(name, launcher(), RULES, "");
      case WITHOUT_CACHE -> new Relais(name, launcher(), List.of(), "-XX:AOTMode=off");
      case "mosquitto" -> new Mosquitto(onPath("mosquitto"), Mosquitto.IN_MEMORY);
      case "hivemq" -> new HiveMq(java(), peerDirectory(name), "in-memory");
      case "moquette" -> new Moquette(java(), peerDirectory(name));
      case "nats" -> new Nats(onPath("nats-server"));
      case "floor" -> new Floor(java(), root.resolve("testing/benchmarks/target/floor"));
      default ->
          throw new UsageException(
              "--brokers: no broker is called '%s'; there are %s"
                  .formatted(name, String.join(", ", SIDE_BY_SIDE)));
    };
  }

  /// A broker that stores messages, with descriptions of what its acknowledgement guarantees and of
  /// how many unacknowledged messages it sends to one client.
  record Storing(Launched broker, String promise, String window) {}

  /// Returns a broker that stores messages, with limits high enough for the messages that
  /// `testing/benchmarks/durability` queues.
  Storing storing(String name) {
    return switch (name) {
      case "relais" ->
          new Storing(
              new Relais(name, launcher(), UNLIMITED, ""),
              "synced to disk before the acknowledgement (store: disk)",
              "65535 (limits.max-inflight; usually 1024)");
      case "mosquitto" ->
          new Storing(
              new Mosquitto(onPath("mosquitto"), Mosquitto.STORING),
              "in memory; written and synced at a stop and every 30 minutes (autosave_interval)",
              "65535 (max_inflight_messages; usually 20)");
      case "hivemq" ->
          new Storing(
              new HiveMq(java(), peerDirectory(name), "file"),
              "written before the acknowledgement, synced some time after",
              "50, which no setting raises");
      default ->
          throw new UsageException(
              "--brokers: no broker that stores is called '%s'; there are relais, mosquitto, hivemq"
                  .formatted(name));
    };
  }

  /// Returns the broker, configured with the transport (WebSocket or TLS) that the load needs.
  Launched listening(Launched broker, Set<Need> needs) throws IOException, InterruptedException {
    if (needs.contains(Need.WEBSOCKET)) {
      // mosquitto 2.0 binds a WebSocket listener to the given address only if socket_domain is set.
      // It also needs a second listener, so it gets an unused Unix socket.
      return broker.with(
          List.of("listeners.0.transport=websocket"),
          List.of("protocol websockets", "socket_domain ipv4", "listener 0 unused.socket"));
    }
    if (!needs.contains(Need.TLS)) {
      return broker;
    }
    Path certificate = certificate();
    Path folder = Files.createDirectories(certificate.resolveSibling(""));
    Path key = folder.resolve("key");
    if (!Files.exists(certificate)) {
      runTool(
          folder,
          "openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=localhost -keyout key -out crt");
    }
    return broker.with(
        List.of(
            "listeners.0.transport=tls",
            "listeners.0.tls.certificate=" + certificate,
            "listeners.0.tls.key=" + key),
        List.of("certfile " + certificate, "keyfile " + key));
  }

  void runTool(Path folder, String command) throws IOException, InterruptedException {
    Path log = folder.resolve("tools.log");
    var builder = new ProcessBuilder(Scenario.words(command)).directory(folder.toFile());
    Process process =
        children.start(builder.redirectErrorStream(true).redirectOutput(log.toFile()));
    if (process.waitFor() != 0) {
      throw new IOException(command + " failed: " + Files.readString(log));
    }
  }

  /// Runs a scenario once, starting the broker for this run.
  Outcome run(Scenario scenario, Broker broker, Generator generator, Path directory)
      throws InterruptedException {
    Path results = directory.resolveSibling(directory.getFileName() + ".load");
    try (RunningBroker running =
        RunningBroker.start(
            broker instanceof Launched launched ? listening(launched, scenario.needs()) : broker,
            directory,
            generator.pinning(),
            children)) {
      return generator.run(scenario, running, results);
    } catch (IOException | IllegalArgumentException broken) {
      return new Outcome.Failed(String.valueOf(broken.getMessage()), Optional.empty());
    }
  }

  static Path java() {
    return Path.of(System.getProperty("java.home"), "bin", "java");
  }

  /// Returns the directory in which `load/peers/prepare.sh` put a peer broker that it fetched from
  /// Maven Central.
  private Path peerDirectory(String peer) {
    Path classes = root.resolve("testing/benchmarks/target/peers").resolve(peer);
    if (!Files.isReadable(classes.resolve("classpath"))) {
      throw new UsageException(
          "%s is missing: %s could not be fetched from Maven Central or compiled (see %s); with a network it is fetched at the next start, and --brokers leaves it out"
              .formatted(
                  classes.resolve("classpath"),
                  peer,
                  root.resolve("testing/benchmarks/target/" + peer + ".log")));
    }
    return classes;
  }

  static Existing existingBroker(String address, OptionalLong pid) {
    int colon = address.lastIndexOf(':');
    try {
      InetAddress host = InetAddress.getByName(colon < 1 ? "" : address.substring(0, colon));
      int port = Integer.parseInt(address.substring(colon + 1));
      if (colon > 0 && host.isLoopbackAddress() && host.getAddress().length == 4 && port > 0) {
        return new Existing("against", host.getHostAddress(), port, pid);
      }
    } catch (UnknownHostException | NumberFormatException invalid) {
      throw new UsageException(
          "--against needs HOST:PORT, not '" + address + "': " + invalid.getMessage());
    }
    throw new UsageException(
        "--against needs HOST:PORT on this machine's IPv4 loopback, such as 127.0.0.1:1883, not '"
            + address
            + "': the load stays on this machine");
  }

  String version(Launched broker) throws IOException, InterruptedException {
    return Machine.versionLine(
        children, broker.versionCommand(), broker.versionLine(), VERSION_SECONDS);
  }

  Generator generator(double seconds, double warmSeconds, Pinning pinning) {
    return generator(seconds, warmSeconds, Generator.USUAL_SPARE, pinning);
  }

  Generator generator(double seconds, double warmSeconds, Duration spare, Pinning pinning) {
    Path executable = root.resolve("testing/benchmarks/target/mqttload");
    return new Generator(executable, seconds, warmSeconds, spare, pinning, children);
  }

  /// Creates a directory under `testing/benchmarks/target/runs`, which is kept after the run.
  Path newRunDirectory() throws IOException {
    Path runs = root.resolve("testing/benchmarks/target/runs");
    Files.createDirectories(runs);
    return Files.createTempDirectory(runs, "run-");
  }

  private Path launcher() {
    Path launcher = root.resolve("relais");
    if (!Files.isExecutable(launcher)) {
      throw new UsageException(
          launcher + " is missing or not executable; --brokers leaves relais out");
    }
    return launcher;
  }

  static String onPath(String name) {
    List<Path> places =
        List.of(Path.of("/usr/sbin"), Path.of("/usr/local/sbin"), Path.of("/usr/bin"));
    return places.stream()
        .map(place -> place.resolve(name))
        .filter(Files::isExecutable)
        .findFirst()
        .map(Path::toString)
        .orElseThrow(
            () ->
                new UsageException(
                    name
                        + " is in none of "
                        + places
                        + "; install it (Debian: apt-get install "
                        + name
                        + ") or leave it out with --brokers"));
  }

  /// The certificate of the brokers that [#listening] sets up for TLS.
  Path certificate() {
    return root.resolve("testing/benchmarks/target/tls/crt");
  }

  /// Runs a command to its end.
  ///
  /// @return its elapsed time in seconds
  double time(ProcessBuilder command, Path log) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    Process process =
        children.start(command.redirectErrorStream(true).redirectOutput(log.toFile()));
    if (!process.waitFor(10, TimeUnit.MINUTES) || process.exitValue() != 0) {
      children.end(process, Duration.ofSeconds(1));
      throw new IOException(command.command() + " has failed: " + Files.readString(log));
    }
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
