package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Nodes as the processes that users start, with their clients and their API.
///
/// Owner: the test's thread. Register it with `@RegisterExtension`.
public final class ProcessCluster implements AfterEachCallback, TestExecutionExceptionHandler {
  public static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final Pattern API = Pattern.compile("http://127.0.0.1:(\\d+)");

  private final Path home;
  private final Map<String, String> addresses = new TreeMap<>();

  private final Map<String, RelaisProcess> nodes = new TreeMap<>();
  private final Map<String, Api> apis = new TreeMap<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private List<String> shared = List.of();
  private @Nullable Path launcher;

  public ProcessCluster() {
    try {
      home = Files.createTempDirectory("relais-cluster");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path home() {
    return home;
  }

  /// Where the other nodes reach this one.
  String address(String name) {
    return addresses.computeIfAbsent(name, _ -> "127.0.0.1:" + ServerProcess.freePort());
  }

  /// Adds settings to every later [#launch] with members.
  void share(String... settings) {
    shared = List.of(settings);
  }

  /// Lets later starts use the `relais` command of another build; null: this build.
  public void useBuild(@Nullable Path command) {
    launcher = command;
  }

  /// The setting for a cluster of these nodes.
  String members(String... names) {
    return Stream.of(names)
        .map(one -> one + "=" + address(one))
        .collect(Collectors.joining(",", "cluster.members=", ""));
  }

  public void create(String... names) {
    Stream.of(names).forEach(name -> launch(name, names));
    awaitReady(names);
  }

  /// Starts a node that needs no others, and waits for it.
  public void startAlone(String name, Map<String, String> environment, String... settings) {
    launch(name, environment, List.of(settings));
    awaitReady(name);
  }

  /// Starts a node without waiting for it.
  public ServerProcess launch(String name, String... members) {
    return launch(
        name, Map.of(), Stream.concat(Stream.of(members(members)), shared.stream()).toList());
  }

  public ServerProcess launch(String name, Map<String, String> variables, List<String> settings) {
    Map<String, String> environment = new TreeMap<>(variables);
    environment.put("RELAIS_ADMIN_PASSWORD", Api.PASSWORD);
    List<String> all = new ArrayList<>(settings);
    all.addAll(0, List.of("node.id=" + name, "store=disk", "data=" + home.resolve(name)));
    RelaisProcess node =
        launcher == null
            ? RelaisProcess.launch(environment, all.toArray(String[]::new))
            : RelaisProcess.launch(launcher, environment, all);
    opened.add(node);
    nodes.put(name, node);
    apis.remove(name);
    return node.process();
  }

  public void awaitReady(String... names) {
    Stream.of(names).forEach(name -> awaitOutput(name, "Relais is ready"));
  }

  void awaitOutput(String name, String words) {
    await(name + " says: " + words)
        .atMost(PATIENCE)
        .until(() -> node(name).output().contains(words));
  }

  public RelaisProcess node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  public void kill(String name) {
    node(name).process().kill();
    node(name).process().awaitEnd(PATIENCE);
  }

  MqttSocket open(String name, ProtocolVersion version) {
    var clients = new Clients(node(name));
    opened.add(clients);
    return clients.open(version).patience(PATIENCE);
  }

  /// An MQTT 5 client. It tries again while the nodes elect a leader.
  public MqttSocket connect(String name, String clientId, UnaryOperator<Connecting> how) {
    return connect(() -> open(name, MQTT_5), clientId, how);
  }

  /// The same for any cluster. On a busy machine, its nodes can lose their leader at any time.
  static MqttSocket connect(
      Supplier<MqttSocket> open, String clientId, UnaryOperator<Connecting> how) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(PATIENCE)
        .until(
            () -> open.get().sendConnect(clientId, how),
            client -> {
              ReasonCode reason = client.expect(Packet.Connack.class).reason();
              assertThat(reason).isIn(ReasonCode.SUCCESS, ReasonCode.SERVER_UNAVAILABLE);
              return reason == ReasonCode.SUCCESS;
            });
  }

  /// The active alarms that a node shows, as JSON.
  String alarms(String name) {
    return api(name).get("/api/v1/alarms").is(200).get("items").toString();
  }

  private int apiPort(String name) {
    return Integer.parseInt(
        API.matcher(node(name).process().awaitReady())
            .results()
            .findFirst()
            .orElseThrow()
            .group(1));
  }

  /// The address of the API of a node.
  public String url(String name) {
    return "http://127.0.0.1:" + apiPort(name);
  }

  public Api api(String name) {
    return apis.computeIfAbsent(
        name,
        _ -> {
          Api api = Api.ready(new InetSocketAddress(apiPort(name)));
          opened.add(api);
          return api;
        });
  }

  /// A field of all nodes, as this one tells it.
  public Map<String, String> status(String name, String field) {
    Map<String, String> all = new TreeMap<>();
    api(name)
        .get("/api/v1/nodes")
        .is(200)
        .get("items")
        .forEach(node -> all.put(node.get("id").asString(), node.get(field).asString()));
    return all;
  }

  /// Runs `relais ctl cluster` with the API of a node. Like an operator, it tries again if the
  /// command fails, which an election on a busy machine can cause.
  ///
  /// @return what it has printed
  String ctl(String name, String... arguments) {
    List<String> all = new ArrayList<>(List.of("ctl", "cluster"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--url", url(name)));
    var output = new AtomicReference<>("");
    await()
        .pollInSameThread()
        .atMost(PATIENCE)
        .untilAsserted(() -> output.set(run(all.toArray(String[]::new))));
    return Objects.requireNonNull(output.get());
  }

  /// Runs a command of `relais` that must succeed.
  public String run(String... arguments) {
    try (var command =
        ServerProcess.start(
            "relais",
            RelaisProcess.command(List.of(), arguments),
            home,
            Map.of("RELAIS_PASSWORD", Api.PASSWORD),
            _ -> false)) {
      int code = command.awaitEnd(PATIENCE);
      assertThat(code).as(command.output()).isZero();
      return command.output();
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    nodes.forEach(
        (name, node) ->
            failure.addSuppressed(new AssertionError(name + " said:\n" + node.output())));
    throw failure;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    nodes.keySet().forEach(this::kill);
    for (AutoCloseable one : opened) {
      one.close();
    }
    DataDirectory.delete(home);
  }
}
