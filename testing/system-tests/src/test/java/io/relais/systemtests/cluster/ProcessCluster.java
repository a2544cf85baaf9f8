package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.WarmProgram;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

/// Runs nodes as real processes, the way users start them, and provides MQTT and API clients for
/// them. A test that needs no separate processes can [#embed] the nodes.
///
/// Owner: the test's thread. Register the cluster with `@RegisterExtension`.
public final class ProcessCluster implements AfterEachCallback, TestExecutionExceptionHandler {
  public static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Map<String, String> FIRST_PASSWORD =
      Map.of("RELAIS_ADMIN_PASSWORD", Api.PASSWORD);
  private static final Pattern API = Pattern.compile("http://127.0.0.1:(\\d+)");

  private final Path home;
  private final Map<String, String> addresses = new TreeMap<>();

  private final Map<String, RelaisProcess> nodes = new TreeMap<>();
  private final Map<String, CompletableFuture<EmbeddedRelais>> embedded = new TreeMap<>();
  private final Map<String, Api> apis = new TreeMap<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private List<String> shared = List.of();
  private @Nullable Path launcher;
  private boolean embeds;
  private @Nullable String token;
  private @Nullable WarmProgram commands;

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

  /// Returns the address at which the other nodes reach the named node.
  String address(String name) {
    return addresses.computeIfAbsent(name, _ -> "127.0.0.1:" + ServerProcess.freePort());
  }

  /// Sets extra settings for every later call of [#launch] that is given the names of the cluster's
  /// nodes.
  void share(String... settings) {
    shared = List.of(settings);
  }

  /// Makes later starts use the `relais` command of another build, or of this build if `command` is
  /// null.
  public void useBuild(@Nullable Path command) {
    launcher = command;
  }

  /// Makes [#start] run nodes in this JVM, which is much cheaper. Embedded nodes are not available
  /// through [#node], and cannot be killed.
  public void embed() {
    embeds = true;
  }

  /// Returns the `cluster.members` setting for a cluster of these nodes.
  public String members(String... names) {
    return Stream.of(names)
        .map(name -> name + "=" + address(name))
        .collect(Collectors.joining(",", "cluster.members=", ""));
  }

  public void create(String... names) {
    start(withMembers(names), names);
  }

  /// Starts nodes and waits until they are ready.
  public void start(List<String> settings, String... names) {
    for (String name : names) {
      if (embeds) {
        String[] all = nodeSettings(name, settings).toArray(String[]::new);
        embedded.put(
            name,
            CompletableFuture.supplyAsync(
                    () -> EmbeddedRelais.start(all), Thread.ofPlatform()::start)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        apis.remove(name);
      } else {
        // Only the first node gets the initial admin password, because every node that has it would
        // spend time hashing it.
        launchProcess(name, name.equals(names[0]) ? FIRST_PASSWORD : Map.of(), settings);
      }
    }
    awaitReady(names);
    if (!embeds) {
      Stream.of(names).skip(1).forEach(this::awaitAccount);
    }
  }

  private void awaitAccount(String name) {
    try (Api api = Api.at(new InetSocketAddress(apiPort(name)), null)) {
      await()
          .pollDelay(Duration.ZERO)
          .atMost(TIMEOUT)
          .until(() -> !api.get("/api/v1/session/first").is(200).get("known").asBoolean());
    }
  }

  /// Starts a node that needs no other nodes, and waits until it is ready.
  public void startAlone(String name, Map<String, String> environment, String... settings) {
    launch(name, environment, List.of(settings));
    awaitReady(name);
  }

  /// Starts a node without waiting for it.
  public ServerProcess launch(String name, String... members) {
    return launch(name, Map.of(), withMembers(members));
  }

  public ServerProcess launch(String name, Map<String, String> variables, List<String> settings) {
    Map<String, String> environment = new TreeMap<>(variables);
    environment.putAll(FIRST_PASSWORD);
    return launchProcess(name, environment, settings);
  }

  private ServerProcess launchProcess(
      String name, Map<String, String> environment, List<String> settings) {
    List<String> all = nodeSettings(name, settings);
    RelaisProcess node =
        launcher == null
            ? RelaisProcess.launch(environment, all.toArray(String[]::new))
            : RelaisProcess.launch(launcher, environment, all);
    opened.add(node);
    nodes.put(name, node);
    apis.remove(name);
    return node.process();
  }

  private List<String> withMembers(String... members) {
    return Stream.concat(Stream.of(members(members)), shared.stream()).toList();
  }

  private List<String> nodeSettings(String name, List<String> settings) {
    return Stream.concat(
            Stream.of("node.id=" + name, "store=disk", "data=" + home.resolve(name)),
            settings.stream())
        .toList();
  }

  public void awaitReady(String... names) {
    for (String name : names) {
      if (embeds) {
        var _ = embedded(name);
      } else {
        awaitOutput(name, "Relais is ready");
      }
    }
  }

  private EmbeddedRelais embedded(String name) {
    return Objects.requireNonNull(embedded.get(name)).join();
  }

  void awaitOutput(String name, String words) {
    await(name + " says: " + words)
        .atMost(TIMEOUT)
        .until(() -> node(name).output().contains(words));
  }

  public RelaisProcess node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  public void kill(String name) {
    node(name).process().kill();
    node(name).process().awaitEnd(TIMEOUT);
  }

  /// Restarts the members whose process has exited, as systemd would.
  void restartExited(String... members) {
    for (String name : members) {
      if (!node(name).process().isAlive()) {
        launch(name, members);
      }
    }
  }

  /// Returns the HTTP status of a started node's readiness probe.
  int readiness(String name) {
    return api(name).get("/health/ready").status();
  }

  void awaitAlarm(String name, String words) {
    await(name + " shows the alarm: " + words)
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(alarms(name)).contains(words));
  }

  /// Stops a node gracefully, as SIGTERM does.
  public void stop(String name) {
    if (embeds) {
      embedded(name).close();
    } else {
      node(name).process().terminate();
    }
  }

  /// Returns MQTT clients for the named node. They are closed when the test ends.
  public Clients clients(String name) {
    var clients = new Clients(embeds ? embedded(name) : node(name));
    opened.add(clients);
    return clients;
  }

  MqttSocket open(String name, ProtocolVersion version) {
    return clients(name).open(version).timeout(TIMEOUT);
  }

  /// Connects an MQTT 5 client, retrying while the nodes elect a leader.
  public MqttSocket connect(String name, String clientId, UnaryOperator<Connecting> customizer) {
    return connect(() -> open(name, MQTT_5), clientId, customizer);
  }

  /// Connects a client to any cluster, retrying while it has no leader. On a busy machine, the
  /// nodes can lose their leader at any time.
  public static MqttSocket connect(
      Supplier<MqttSocket> open, String clientId, UnaryOperator<Connecting> customizer) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(
            () -> open.get().sendConnect(clientId, customizer),
            client -> {
              Packet response = client.expectPacketOrClosed();
              if (response == null) {
                return false;
              }
              assertThat(response).isInstanceOf(Packet.Connack.class);
              ReasonCode reason = ((Packet.Connack) response).reason();
              assertThat(reason).isIn(ReasonCode.SUCCESS, ReasonCode.SERVER_UNAVAILABLE);
              return reason == ReasonCode.SUCCESS;
            });
  }

  /// The active alarms that a node shows, as JSON.
  String alarms(String name) {
    return api(name).get("/api/v1/alarms").is(200).get("items").toString();
  }

  private int apiPort(String name) {
    if (embeds) {
      return embedded(name).api().getPort();
    }
    return Integer.parseInt(
        API.matcher(node(name).process().awaitReady())
            .results()
            .findFirst()
            .orElseThrow()
            .group(1));
  }

  /// Returns the URL of a node's API.
  public String url(String name) {
    return "http://127.0.0.1:" + apiPort(name);
  }

  public synchronized Api api(String name) {
    return apis.computeIfAbsent(name, _ -> embeds ? Api.ready(embedded(name)) : signIn(name));
  }

  /// Signs in to a node. Reuses the token from another node or an earlier start if it is still
  /// valid, because checking a password takes a second.
  private Api signIn(String name) {
    var address = new InetSocketAddress(apiPort(name));
    Api api = Api.at(address, token);
    opened.add(api);
    if (token == null || api.get("/api/v1/session").status() != 200) {
      api = Api.ready(address);
      opened.add(api);
      token = api.token();
    }
    return api;
  }

  /// Returns the value of `field` for each node, as reported by the named node.
  public Map<String, String> status(String name, String field) {
    Map<String, String> all = new TreeMap<>();
    api(name)
        .get("/api/v1/nodes")
        .is(200)
        .get("items")
        .forEach(node -> all.put(node.get("id").asString(), node.get(field).asString()));
    return all;
  }

  /// Runs `relais ctl cluster` against a node's API. Like an operator, it retries if the command
  /// fails, which an election on a busy machine can cause.
  ///
  /// @return the command's output
  String ctl(String name, String... arguments) {
    List<String> all = new ArrayList<>(List.of("ctl", "cluster"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--url", url(name)));
    var output = new AtomicReference<>("");
    await()
        .pollInSameThread()
        .atMost(TIMEOUT)
        .untilAsserted(() -> output.set(run(all.toArray(String[]::new))));
    return Objects.requireNonNull(output.get());
  }

  /// Runs a `relais` command that must succeed, and returns its output.
  public String run(String... arguments) {
    try {
      if (commands == null) {
        commands = new WarmProgram(home, Map.of("RELAIS_PASSWORD", Api.PASSWORD), null);
        opened.add(commands);
      }
      WarmProgram.Ended ended = commands.run(List.of(arguments), TIMEOUT);
      assertThat(ended.code()).as(ended.output()).isZero();
      return ended.output();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
    stopAll();
  }

  /// Stops all nodes and deletes their data. Call it if the cluster is not a registered extension.
  public void stopAll() throws Exception {
    nodes.keySet().forEach(this::kill);
    for (AutoCloseable resource : opened) {
      resource.close();
    }
    embedded.keySet().parallelStream().forEach(this::stop);
    DataDirectory.delete(home);
  }
}
