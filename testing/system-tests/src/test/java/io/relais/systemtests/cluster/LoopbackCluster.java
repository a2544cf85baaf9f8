package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster of the nodes n1, n2 and n3 in this JVM. They use the real Raft log and real network
/// connections, not in-memory fakes.
///
/// Owner: the test that creates it.
public final class LoopbackCluster implements AutoCloseable {
  static final String[] ALL = {"n1", "n2", "n3"};

  private final Path data;
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final Map<String, EmbeddedRelais> nodes = new ConcurrentHashMap<>();
  private final Map<String, Api> apis = new ConcurrentHashMap<>();
  private Function<String, List<String>> settings;
  private @Nullable Api signedIn;

  /// Creates the cluster and starts all nodes.
  ///
  /// @param settings the settings for all nodes, each in the form `key=value`, as for `--set`
  public LoopbackCluster(Path data, String... settings) {
    this(data, _ -> List.of(settings));
    start(ALL);
  }

  /// Creates the cluster without starting any node.
  public LoopbackCluster(Path data, Function<String, List<String>> settings) {
    this.data = data;
    this.settings = settings;
    move(ALL);
  }

  /// Replaces the settings for nodes that start later.
  void configure(Function<String, List<String>> byNode) {
    settings = byNode;
  }

  /// Assigns new addresses to these nodes. Only nodes that start later get the new addresses in
  /// their settings.
  void move(String... names) {
    Stream.of(names).forEach(name -> ports.put(name, ServerProcess.freePort()));
  }

  /// Returns the port on which the other nodes reach the named node.
  int port(String name) {
    return Objects.requireNonNull(ports.get(name));
  }

  /// Starts the named nodes and waits until they are ready.
  public void start(String... names) {
    String members =
        Stream.of(ALL)
            .map(name -> name + "=127.0.0.1:" + port(name))
            .collect(Collectors.joining(","));
    List<CompletableFuture<?>> starting = new ArrayList<>();
    for (String name : names) {
      List<String> all = new ArrayList<>(settings.apply(name));
      all.addAll(
          List.of(
              "node.id=" + name,
              "store=disk",
              "data=" + data.resolve(name),
              "cluster.members=" + members));
      starting.add(
          CompletableFuture.runAsync(
              () -> nodes.put(name, EmbeddedRelais.start(all.toArray(String[]::new))),
              Thread.ofPlatform()::start));
    }
    starting.forEach(CompletableFuture::join);
  }

  public void stop(String... names) {
    Stream.of(names).forEach(apis::remove);
    Stream.of(names)
        .parallel()
        .map(nodes::remove)
        .filter(Objects::nonNull)
        .forEach(EmbeddedRelais::close);
  }

  public EmbeddedRelais node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /// Returns an API client for the named node. All clients share one sign-in, because signing in is
  /// slow.
  public Api api(String name) {
    if (!apis.containsKey(name)) {
      apis.put(name, signedIn == null ? Api.ready(node(name)) : signedIn.on(node(name)));
      signedIn = apis.get(name);
    }
    return Objects.requireNonNull(apis.get(name));
  }

  /// Connects an MQTT 5 client to the named node, retrying while the cluster has no leader.
  MqttSocket connect(String name, String clientId, UnaryOperator<Connecting> customizer) {
    return ProcessCluster.connect(
        () -> node(name).clients().open(MQTT_5).timeout(TIMEOUT), clientId, customizer);
  }

  @Override
  public void close() {
    stop(ALL);
  }
}
