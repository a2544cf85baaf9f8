package io.relais.systemtests.clients;

import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.MosquittoProcess;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A Relais or mosquitto process that listens on every transport, stores its data on disk, and
/// accepts anonymous clients.
///
/// Owner: any thread may connect, but only one thread may restart or close the broker.
final class Broker implements BrokerUnderTest {
  private final Listeners listeners;
  private final Supplier<ServerProcess> launcher;
  private volatile ServerProcess process;

  private Broker(Listeners listeners, Supplier<ServerProcess> launcher) {
    this.listeners = listeners;
    this.launcher = launcher;
    process = launcher.get();
    process.awaitReady();
  }

  /// @param directory the directory for the broker's files, which is created if needed
  /// @param settings settings in the form `name=value`, as for `--set`
  static Broker relais(Path directory, String... settings) {
    var listeners = Listeners.onFreePorts(Certificates.make(directory));
    List<String> all = new ArrayList<>(listeners.relaisSettings());
    all.addAll(List.of("store=disk", "data=" + directory.resolve("data")));
    all.addAll(List.of(settings));
    return new Broker(
        listeners, () -> RelaisProcess.launch(Map.of(), all.toArray(String[]::new)).process());
  }

  /// Starts Debian's mosquitto, configured with the default limits of Relais.
  ///
  /// @param directory the directory for the broker's files, which is created if needed
  /// @param settings extra lines for `mosquitto.conf`
  static Broker mosquitto(Path directory, String... settings) {
    var listeners = Listeners.onFreePorts(Certificates.make(directory));
    List<String> lines = new ArrayList<>(List.of(settings));
    lines.add("user " + System.getProperty("user.name"));
    lines.add("allow_anonymous true");
    lines.add("max_inflight_messages 1024");
    lines.add("max_queued_messages 100000");
    lines.add("set_tcp_nodelay true");
    lines.add("persistence true");
    lines.add("persistence_location " + directory + "/");
    lines.addAll(listeners.mosquittoSettings());
    Path file = directory.resolve("mosquitto.conf");
    try {
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> command = List.of("mosquitto", "-c", file.toString());
    return new Broker(
        listeners,
        () -> ServerProcess.start("mosquitto", command, directory, MosquittoProcess::isReadyLine));
  }

  /// Options for a new client of this broker.
  ConnectOptions options(Setup setup) {
    return ConnectOptions.of(
        setup, listeners.port(setup.transport()), listeners.certificates().authority());
  }

  /// Stops the broker with SIGTERM, and starts it with the same ports and data.
  void restart() {
    process.close();
    process = launcher.get();
    process.awaitReady();
  }

  @Override
  public InetSocketAddress tcp() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), listeners.port(Transport.TCP));
  }

  @Override
  public String output() {
    return process.output();
  }

  @Override
  public void close() {
    process.close();
  }
}
