package io.relais.systemtests.hostile;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// A node process with the 256 MiB heap of the Helm chart, whose live heap a test can measure. Its
/// store is in memory unless a setting says otherwise, so the live heap includes the store.
///
/// `-Drelais.machines.launcher=PATH` runs the `relais` command of another build.
final class MeasuredNode implements AutoCloseable {
  private static final String LAUNCHER = System.getProperty("relais.machines.launcher", "");

  // By default, a full collection leaves some garbage in place.
  private static final List<String> JVM_OPTIONS = List.of("-Xmx256m", "-XX:MarkSweepDeadRatio=0");

  private static final Pattern BUDGET =
      Pattern.compile("relais_(held|sessions_heap|clients_heap|store_heap)_bytes\\b.*");

  /// @param largestClasses the first lines of the class histogram
  record Heap(long bytes, String largestClasses) {}

  private final InetSocketAddress tcp = freeAddress();
  private final InetSocketAddress refusing = freeAddress();
  private final List<MqttSocket> sockets = new ArrayList<>();
  private final ServerProcess process;
  private final Api api;

  MeasuredNode(Path folder, String... settings) {
    InetSocketAddress admin = freeAddress();
    List<String> command =
        new ArrayList<>(
            LAUNCHER.isEmpty()
                ? RelaisProcess.command(JVM_OPTIONS, "start")
                : List.of(LAUNCHER, "start"));
    List<String> all =
        new ArrayList<>(
            List.of(
                "store=memory",
                "threads.loops=2",
                "admin.bind=127.0.0.1:" + admin.getPort(),
                "listeners.0.bind=127.0.0.1:" + tcp.getPort(),
                "listeners.1.bind=127.0.0.1:" + refusing.getPort(),
                "listeners.1.transport=tcp",
                "listeners.1.allow-anonymous=false",
                // Memory that only this timeout frees must not pass for freed.
                "listeners.0.connect-timeout=5m",
                "listeners.1.connect-timeout=5m"));
    all.addAll(List.of(settings));
    all.forEach(setting -> command.addAll(List.of("--set", setting)));
    Map<String, String> environment =
        Map.of(
            "RELAIS_ADMIN_PASSWORD",
            Api.PASSWORD,
            "RELAIS_JVM_OPTIONS",
            String.join(" ", JVM_OPTIONS));
    process =
        ServerProcess.start(
            "relais", command, folder, environment, line -> line.contains("Relais is ready"));
    process.awaitReady();
    api = Api.ready(admin);
  }

  private static InetSocketAddress freeAddress() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());
  }

  Api api() {
    return api;
  }

  /// Opens a socket that the caller closes.
  MqttSocket open() {
    return open(tcp);
  }

  /// Logs in at a listener that refuses all clients, and returns the socket, which is still open.
  MqttSocket refusedLogin(String name) {
    MqttSocket client = open(refusing).sendConnect(name, options -> options.username(name));
    assertThat(client.expect(Packet.Connack.class).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    return client;
  }

  private MqttSocket open(InetSocketAddress listener) {
    try {
      return new MqttSocket("client", Link.tcp(listener), MQTT_5).timeout(Duration.ofSeconds(60));
    } catch (IOException e) {
      throw new UncheckedIOException(process.output(), e);
    }
  }

  /// Opens a socket that stays open until [#closeAll].
  MqttSocket openAndKeep() {
    return keep(open());
  }

  MqttSocket keep(MqttSocket socket) {
    sockets.add(socket);
    return socket;
  }

  /// Connects a client that stays connected until [#closeAll].
  MqttSocket connect(String clientId, UnaryOperator<Connecting> options) {
    MqttSocket client = openAndKeep();
    client.connect(clientId, defaults -> options.apply(defaults.keepAlive(0)));
    return client;
  }

  void closeNewest(int count) {
    for (int i = 0; i < count; i++) {
      sockets.removeLast().close();
    }
  }

  void closeAll() {
    sockets.forEach(MqttSocket::close);
    sockets.clear();
  }

  /// Runs a full garbage collection, and returns what is left.
  Heap liveHeap() {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    List<String> lines =
        Commands.run(jcmd, String.valueOf(process.pid()), "GC.class_histogram").lines().toList();
    String total = lines.getLast().strip();
    return new Heap(
        Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)),
        lines.stream().limit(12).collect(joining("\n")));
  }

  /// Returns the bytes that the node's memory budgets count together.
  long countedBytes() {
    return sum(BUDGET);
  }

  long metric(String name) {
    return sum(Pattern.compile(name + "\\b.*"));
  }

  private long sum(Pattern series) {
    return api.get("/metrics")
        .is(200)
        .body()
        .lines()
        .filter(series.asMatchPredicate())
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Override
  public void close() {
    closeAll();
    api.close();
    process.close();
  }
}
