package io.relais.systemtests.releases;

import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A node of any build, configured with one instance of every feature that has its own metrics or
/// topics.
///
/// Owner: the test thread.
final class ProbedNode implements AutoCloseable {
  /// How long to wait for something before it counts as missing.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// The name of the alarm that [#raiseAlarm] raises.
  static final String ALARM = "certificate-expires";

  /// The configuration, one section per line. `DEAD` is a placeholder for an address where nothing
  /// listens.
  private static final String SECTIONS =
      """
      mqtt: {sys-interval: 1s}
      alarms: {certificate: 365d}
      webhooks: [{name: probe, url: "http://DEAD/", events: [message.published], topics: [unused]}]
      streams: {probe: {filter: "past/#"}}
      bridges: {probe: {url: "mqtt://DEAD", topics: [{filter: unused}]}}
      telemetry: {rules: {probe: {filter: unused, to: [probe]}}, \
      sinks: {probe: {type: http, url: "http://DEAD/"}}, \
      sources: {probe: {type: redis, url: "redis://DEAD", stream: probe, to: unused}}}
      tenants: {probe: {listeners: [tenant]}}
      """;

  final Path directory;
  final int port = ServerProcess.freePort();

  /// The port of a listener that refuses anonymous clients.
  final int guardedPort = ServerProcess.freePort();

  /// The port of the listener for the tenant `probe`, which exists only if [#hasTenant] is true.
  private final int tenantPort = ServerProcess.freePort();

  final int apiPort = ServerProcess.freePort();
  private final List<String> sections;
  private final ServerProcess process;
  private final List<MqttSocket> clients = new ArrayList<>();
  private @Nullable Api api;
  private @Nullable Certificates certificates;

  /// Starts a standalone node.
  ///
  /// @param keys the settings that the build supports, as listed by [KeyFacts]; unsupported
  ///   configuration sections are omitted
  static ProbedNode single(Build build, Path directory, Set<String> keys, int deadPort)
      throws IOException {
    return new ProbedNode(
        build,
        directory,
        SECTIONS
            .replace("DEAD", "127.0.0.1:" + deadPort)
            .lines()
            .filter(line -> keys.contains("key " + line.substring(0, line.indexOf(':'))))
            .toList());
  }

  /// Starts a cluster with a single node. The node also gets an unreachable authorization source,
  /// which would deny clients. That is harmless here, because the test's clients ([TopicFacts])
  /// connect only to the standalone node.
  ///
  /// @param keys the settings that the build supports, as listed by [KeyFacts]
  static ProbedNode clustered(Build build, Path directory, Set<String> keys, int deadPort)
      throws IOException {
    String address = "\"127.0.0.1:" + ServerProcess.freePort() + "\"";
    List<String> sections = new ArrayList<>();
    sections.add("cluster: {bind: %s, members: {probe: %s}}".formatted(address, address));
    if (keys.contains("key authorization.sources")) {
      sections.add(
          "authorization: {sources: [{type: http, url: \"http://127.0.0.1:%d/\"}]}"
              .formatted(deadPort));
    }
    if (keys.contains("key plugins")) {
      ProbePlugin.install(directory.resolve("plugins"));
      sections.add("plugins: plugins");
    }
    return new ProbedNode(build, directory, sections);
  }

  private ProbedNode(Build build, Path directory, List<String> sections) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.sections = sections;
    configure("");
    process =
        build.start(
            directory, Map.of("RELAIS_ADMIN_PASSWORD", Api.PASSWORD), "start -c relais.yaml");
  }

  boolean hasTenant() {
    return sections.stream().anyMatch(section -> section.startsWith("tenants:"));
  }

  private void configure(String moreListeners) throws IOException {
    String tenantListener =
        hasTenant() ? ", {name: tenant, bind: \"127.0.0.1:%d\"}".formatted(tenantPort) : "";
    String baseConfig =
        """
        node: {id: probe}
        admin: {bind: "127.0.0.1:%d"}
        listeners: [{bind: "127.0.0.1:%d"}, {bind: "127.0.0.1:%d", allow-anonymous: false}%s]
        """
            .formatted(apiPort, port, guardedPort, tenantListener + moreListeners);
    Files.writeString(directory.resolve("relais.yaml"), baseConfig + String.join("\n", sections));
  }

  /// Waits until the node is ready, and returns a client for its REST API.
  Api api() {
    if (api == null) {
      process.awaitReady();
      api = Api.ready(new InetSocketAddress(InetAddress.getLoopbackAddress(), apiPort));
    }
    return api;
  }

  MqttSocket connect(String clientId, UnaryOperator<Connecting> customizer) throws IOException {
    return connect(port, clientId, customizer);
  }

  MqttSocket connectAsTenant(String clientId) throws IOException {
    return connect(tenantPort, clientId, options -> options);
  }

  private MqttSocket connect(
      int listenerPort, String clientId, UnaryOperator<Connecting> customizer) throws IOException {
    Link link = Link.tcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), listenerPort));
    MqttSocket client = new MqttSocket(clientId, link, ProtocolVersion.MQTT_5).timeout(TIMEOUT);
    clients.add(client);
    client.connect(clientId, customizer);
    return client;
  }

  /// Raises an alarm by opening a listener whose certificate expires soon. This alarm is used
  /// because it is the only one that can be raised and cleared within a second.
  void raiseAlarm() throws IOException {
    openTlsListener();
  }

  void openTlsListener() throws IOException {
    if (certificates == null) {
      certificates = Certificates.make(directory.resolve("certificates"));
    }
    configure(
        ", {bind: \"127.0.0.1:%d\", transport: tls, tls: {certificate: \"%s\", key: \"%s\"}}"
            .formatted(ServerProcess.freePort(), certificates.certificate(), certificates.key()));
    api().send("POST", "/api/v1/configuration/reload", null).is(200);
  }

  void clearAlarm() throws IOException {
    configure("");
    api().send("POST", "/api/v1/configuration/reload", null).is(200);
  }

  /// Sends SIGTERM.
  ///
  /// @return the exit code, or null if the process had to be killed
  @Nullable Integer terminate() {
    return process.terminate();
  }

  @Override
  public void close() {
    clients.forEach(MqttSocket::close);
    if (api != null) {
      api.close();
    }
    process.kill();
  }
}
