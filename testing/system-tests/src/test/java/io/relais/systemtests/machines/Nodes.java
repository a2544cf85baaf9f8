package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.relais.api.ApiClient;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.hostile.ResidentMemory;
import io.relais.systemtests.machines.Workload.Transport;
import io.relais.testkit.Connecting;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The node processes of a scenario. They use default settings, except for their addresses and the
/// settings that the workload needs.
///
/// Owner: any thread, after [#start].
final class Nodes implements AutoCloseable {
  /// The `relais` command of another build to run for comparison, or empty to run this build.
  private static final String LAUNCHER = System.getProperty("relais.machines.launcher", "");

  private static final Duration SLOW_SYNC = Duration.ofMillis(30);

  /// @param port the address of the listener that uses the subscribers' transport
  record Node(
      ServerProcess process,
      InetSocketAddress tcp,
      InetSocketAddress port,
      Path unix,
      Api api,
      URI url,
      AtomicReference<Api> signedIn) {
    /// The API with an administrator's token. Only scenarios with a history workload sign in.
    Api admin() {
      return requireNonNull(signedIn.get());
    }

    ApiClient client() {
      return new ApiClient(url).withToken(requireNonNull(admin().token()));
    }

    ResidentMemory memory() {
      return new ResidentMemory(process.pid());
    }

    /// Connects a client without a keep-alive, and retries while the node is unavailable.
    ///
    /// @param opened receives each socket, so that the test can close it
    MqttSocket connect(
        String clientId, UnaryOperator<Connecting> options, Consumer<MqttSocket> opened) {
      return ProcessCluster.connect(
          () -> {
            try {
              var socket = new MqttSocket(clientId, Link.tcp(tcp), MQTT_5).timeout(Run.STALL_MAX);
              opened.accept(socket);
              return socket;
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          },
          clientId,
          defaults -> options.apply(defaults.keepAlive(0)));
    }

    /// Returns the sum of all metric series whose names start with the prefix.
    long metric(String prefix) {
      return api.get("/metrics")
          .is(200)
          .body()
          .lines()
          .filter(line -> line.startsWith(prefix))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  private final Scenario scenario;
  private final Path folder;
  private final Certificates certificates;
  private final SslContext trust;
  private final List<FaultyDisk> disks = new ArrayList<>();
  private final List<Node> all = new ArrayList<>();

  Nodes(Scenario scenario, Path folder) throws IOException {
    this.scenario = scenario;
    this.folder = folder;
    certificates = Certificates.make(folder);
    trust =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.OPENSSL_REFCNT)
            .trustManager(certificates.authority().toFile())
            .endpointIdentificationAlgorithm(null)
            .build();
  }

  void start() throws IOException {
    Machine machine = scenario.machine();
    String members =
        IntStream.range(0, machine.nodes())
            .mapToObj(index -> "n" + index + "=127.0.0.1:" + ServerProcess.freePort())
            .collect(joining(","));
    for (int index = 0; index < machine.nodes(); index++) {
      Path home = Files.createDirectory(folder.resolve("n" + index));
      List<String> settings = new ArrayList<>(List.of("node.id=n" + index));
      if (machine.nodes() > 1) {
        settings.add("cluster.members=" + members);
      }
      Map<String, String> environment = new HashMap<>();
      if (machine.hasSlowDisk()) {
        disks.add(new FaultyDisk(Files.createDirectory(home.resolve("disk"))));
        environment.putAll(disks.getLast().environment());
        settings.add("data=" + disks.getLast().watched().resolve("data"));
      }
      all.add(launch(home, settings, environment));
    }
    all.forEach(node -> node.process.awaitReady());
    if (scenario.history() != null) {
      all.forEach(
          node ->
              node.signedIn.set(
                  Api.ready(
                      new InetSocketAddress(
                          InetAddress.getLoopbackAddress(), node.url.getPort()))));
    }
  }

  /// Slows down disk syncs. Does nothing unless the machine has a slow disk.
  void slowDownDisks() {
    disks.forEach(disk -> disk.slowSyncs(SLOW_SYNC));
  }

  private Node launch(Path home, List<String> settings, Map<String, String> environment)
      throws IOException {
    InetSocketAddress tcp = freeAddress();
    InetSocketAddress port = freeAddress();
    InetSocketAddress api = freeAddress();
    Path unix = home.resolve("mqtt.sock");
    settings.add("admin.bind=127.0.0.1:" + api.getPort());
    settings.add("listeners.0.bind=127.0.0.1:" + tcp.getPort());
    settings.add(
        "listeners.1.bind="
            + (transport() == Transport.UNIX ? unix : "127.0.0.1:" + port.getPort()));
    settings.add(
        "listeners.1.transport=" + transport().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    if (isSecure()) {
      settings.add("listeners.1.tls.certificate=" + certificates.certificate());
      settings.add("listeners.1.tls.key=" + certificates.key());
    }
    if (scenario.workload().messages().payloadBytes() > Workload.DEFAULT_PAYLOAD_LIMIT) {
      settings.add("limits.payload-bytes=" + scenario.workload().messages().payloadBytes());
    }
    if (scenario.workload().kind() == Workload.Kind.REPLAYED) {
      settings.add("streams.load.filter=load/#");
    }
    if (scenario.history() != null) {
      settings.add(HistoryClient.RULE);
      environment.put("RELAIS_ADMIN_PASSWORD", Api.PASSWORD);
    }
    List<String> options = scenario.machine().jvmOptions(folder);
    environment.put("RELAIS_JVM_OPTIONS", String.join(" ", options));
    if (LAUNCHER.isEmpty()) {
      environment.putAll(Machine.mallocSettings());
    }
    List<String> command =
        new ArrayList<>(
            LAUNCHER.isEmpty()
                ? RelaisProcess.command(options, "start")
                : List.of(LAUNCHER, "start"));
    settings.forEach(setting -> command.addAll(List.of("--set", setting)));
    ServerProcess process =
        ServerProcess.start(
            "relais", command, home, environment, line -> line.contains("Relais is ready"));
    return new Node(
        process,
        tcp,
        port,
        unix,
        Api.at(api, null),
        URI.create("http://127.0.0.1:" + api.getPort()),
        new AtomicReference<>());
  }

  private static InetSocketAddress freeAddress() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());
  }

  private Transport transport() {
    return scenario.workload().subscribers().transport();
  }

  private boolean isSecure() {
    return transport() == Transport.TLS || transport() == Transport.SECURE_WEBSOCKET;
  }

  List<Node> all() {
    return all;
  }

  /// Returns the node for the client with this index, so that clients are spread evenly over the
  /// nodes.
  Node of(int client) {
    return all.get(client % all.size());
  }

  Link linkOfSubscriber(int subscriber) throws IOException {
    Node node = of(subscriber);
    Link link = transport() == Transport.UNIX ? Link.unix(node.unix) : Link.tcp(node.port);
    if (isSecure()) {
      link = NativeTls.over(link, trust);
    }
    if (transport() != Transport.WEBSOCKET && transport() != Transport.SECURE_WEBSOCKET) {
      return link;
    }
    Link framed = link.webSocket("localhost", "/mqtt", List.of("mqtt"));
    var payloads = new FramePayloads(new BufferedInputStream(link.in()));
    return new Link(payloads, framed.out(), link.cut(), link.close());
  }

  long sum(String metricPrefix) {
    return all.stream().mapToLong(node -> node.metric(metricPrefix)).sum();
  }

  String output() {
    return all.stream().map(node -> node.process.output()).collect(joining("\n---\n"));
  }

  @Override
  public void close() {
    for (Node node : all) {
      node.process.kill();
      node.process.awaitEnd(Run.STALL_MAX);
      node.api.close();
      Optional.ofNullable(node.signedIn.get()).ifPresent(Api::close);
    }
    ReferenceCountUtil.release(trust);
  }
}
