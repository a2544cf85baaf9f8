package io.relais.systemtests.destinations;

import static io.relais.systemtests.destinations.Destination.Kind.BRIDGE;
import static io.relais.systemtests.destinations.Destination.Kind.SINK;
import static io.relais.systemtests.destinations.Destination.Kind.WEBHOOK;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// One destination of every kind. All of them get the messages on `plant/#`.
///
/// Owner: the test's thread.
final class Destinations implements AutoCloseable {
  private interface Launcher {
    Server start(Path directory, int cablePort) throws Exception;
  }

  private final List<Destination> all = new CopyOnWriteArrayList<>();

  /// Starts the servers at the same time, because some of them take several seconds.
  void start(Path folder) throws InterruptedException, ExecutionException {
    // PostgreSQL may run as another user, who must be able to reach its directory.
    assertThat(folder.toFile().setExecutable(true, false)).isTrue();
    List<Callable<Boolean>> starts =
        List.of(
            () -> add(folder, SINK, "http", (_, _) -> new HttpService("type=http")),
            () -> add(folder, SINK, "influxdb", (directory, _) -> new InfluxDb(directory)),
            () ->
                add(folder, SINK, "postgresql", (directory, _) -> SqlDatabase.postgres(directory)),
            () -> add(folder, SINK, "mariadb", (directory, _) -> SqlDatabase.mariaDb(directory)),
            () -> add(folder, SINK, "redis", (directory, _) -> new Redis(directory)),
            () -> add(folder, SINK, "rabbitmq", (directory, _) -> new RabbitMq(directory)),
            () -> add(folder, SINK, "kafka", Kafka::new),
            () ->
                add(
                    folder,
                    WEBHOOK,
                    "office",
                    (_, _) -> new HttpService("events=message.published", "topics=plant/#")),
            () -> add(folder, BRIDGE, "mosquitto", (directory, _) -> new Mosquitto(directory)));
    try (var threads = Executors.newCachedThreadPool()) {
      for (Future<Boolean> start : threads.invokeAll(starts)) {
        start.get();
      }
    }
    all.sort(
        Comparator.comparing(Destination::name)); // so that a seed always means the same faults
  }

  private boolean add(Path folder, Destination.Kind kind, String name, Launcher launcher)
      throws Exception {
    int cablePort = ServerProcess.freePort();
    Server server = launcher.start(Files.createDirectory(folder.resolve(name)), cablePort);
    return all.add(new Destination(kind, name, server, cablePort));
  }

  List<Destination> all() {
    return List.copyOf(all);
  }

  /// Returns the settings of a node.
  List<String> settings() {
    List<String> settings = new ArrayList<>();
    all.forEach(destination -> settings.addAll(destination.settings()));
    settings.add("telemetry.rules.plant.filter=plant/{device}");
    settings.add(
        all.stream()
            .filter(destination -> destination.kind() == SINK)
            .map(Destination::name)
            .collect(Collectors.joining(",", "telemetry.rules.plant.to=", "")));
    return settings;
  }

  @Override
  public void close() throws IOException {
    for (Destination destination : all) {
      destination.close();
    }
  }
}
