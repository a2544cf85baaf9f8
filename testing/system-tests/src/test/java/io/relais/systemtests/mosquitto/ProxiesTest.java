package io.relais.systemtests.mosquitto;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Reply;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.server.ServerNode;
import io.relais.server.ServerNode.Extensions;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.Manual;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the example configurations in docs/proxies.md, with their addresses and file paths replaced
/// by local ones.
@Tag("servers")
class ProxiesTest {
  @TempDir static Path folder;
  private static OpenSslFiles files;
  private final Map<String, Integer> ports = new HashMap<>();

  @TempDir Path home;

  @BeforeAll
  static void makeCertificates() {
    files = OpenSslFiles.in(folder);
    files.run("cat fullchain.crt server.key >server.pem; cp root.crt clients.crt");
  }

  private InetSocketAddress standIn(String documented) {
    return new InetSocketAddress(
        InetAddress.getLoopbackAddress(),
        ports.computeIfAbsent(documented, _ -> ServerProcess.freePort()));
  }

  private String withStandIns(String text, String pattern) {
    return Pattern.compile(pattern)
        .matcher(text)
        .replaceAll(found -> "127.0.0.1:" + standIn(found.group().replaceAll("^:", "")).getPort());
  }

  private String documented(String heading) throws IOException {
    return withStandIns(
            Manual.documented("proxies", heading), "10\\.0\\.0\\.\\d:\\d+|:?8(883|884|084)")
        .replace("/etc/mqtt", folder.toString());
  }

  private ServerNode node(int number) throws IOException {
    String yaml =
        Manual.documented("proxies", "Configure the nodes")
            .replace("10.0.0.10", "127.0.0.1")
            .replace("0.0.0.0", "10.0.0." + number);
    return node(withStandIns(yaml, "10\\.0\\.0\\.\\d:\\d+"), standIn("api" + number).getPort());
  }

  private ServerNode node(String yaml, int apiPort) throws IOException {
    Path file = Files.writeString(home.resolve(apiPort + ".yaml"), yaml);
    var sources =
        new ConfigurationLoader.Sources(
            file, Map.of(), List.of(), List.of("store=memory", "admin.bind=127.0.0.1:" + apiPort));
    AuthenticationSource anyUser =
        new AuthenticationSource() {
          @Override
          public String name() {
            return "users";
          }

          @Override
          public void authenticate(
              Client client, @Nullable String name, byte @Nullable [] password, Reply reply) {
            reply.accept(name == null ? Answer.ABSTAIN : new Answer.Accept(name));
          }
        };
    return ServerNode.start(
        ConfigurationLoader.load(sources),
        new Extensions(List.of(anyUser), Policy.OPEN),
        "test",
        Assertions::fail);
  }

  private ServerProcess haproxy() throws IOException {
    String text =
        documented("HAProxy")
            .replaceFirst("port 18083", "port " + standIn("api1").getPort())
            .replaceFirst("port 18083", "port " + standIn("api2").getPort());
    Files.writeString(home.resolve("haproxy.cfg"), text);
    return started("8884", "/usr/sbin/haproxy", "-db", "-n", "100", "-f", "haproxy.cfg");
  }

  private ServerProcess nginx() throws IOException {
    String paths =
        Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            .map(prefix -> prefix + "_temp_path temp;")
            .collect(Collectors.joining());
    Files.writeString(
        home.resolve("nginx.conf"),
        documented("nginx").replace("http {", "http { access_log off;" + paths)
            + "daemon off; master_process off; pid pid;");
    return started(
        "8084", "/usr/sbin/nginx", "-e", "stderr", "-p", home.toString(), "-c", "nginx.conf");
  }

  private ServerProcess started(String lastPort, String... command) {
    ServerProcess proxy = ServerProcess.start(command[0], List.of(command), home, _ -> true);
    await()
        .untilAsserted(
            () ->
                assertThat(Commands.run("ss", "-Htln"))
                    .as(proxy.output())
                    .contains(":" + standIn(lastPort).getPort() + " "));
    return proxy;
  }

  private Link tls(String port, @Nullable String certificate) throws IOException {
    return Link.tls(standIn(port), files.client(certificate));
  }

  private Link webSocket() throws IOException {
    return tls("8084", null).webSocket("localhost", "/mqtt", List.of("mqtt"));
  }

  private static ReasonCode connackReason(Link link, UnaryOperator<Connecting> customizer) {
    try (var client = new MqttSocket("device", link, MQTT_5)) {
      return client.sendConnect("device", customizer).expect(Packet.Connack.class).reason();
    }
  }

  @Test
  void haproxy_reports_certificates_and_avoids_a_node_that_is_not_ready() throws IOException {
    try (var node = node(2);
        var proxy = haproxy()) {
      await().until(() -> proxy.output().contains("mqtt-certificates/n1 is DOWN"));

      assertThat(connackReason(tls("8883", null), options -> options))
          .isEqualTo(ReasonCode.NOT_AUTHORIZED);
      assertThat(connackReason(tls("8883", null), options -> options.username("bob")))
          .isEqualTo(ReasonCode.SUCCESS);
      try (var ann = new MqttSocket("ann", tls("8884", "ann"), MQTT_5)) {
        ann.connect("pump", options -> options.username("admin"));
        assertThat(
                requireNonNull(node.broker().administration().clients().get("pump").join())
                    .username())
            .isEqualTo("ann");
      }
      try (var nameless = new MqttSocket("nameless", tls("8884", "nameless"), MQTT_5)) {
        nameless.expectClosed();
      }
    }
  }

  @Test
  void nginx_forwards_both_transports() throws IOException {
    try (var _ = node(1);
        var _ = node(2);
        var _ = nginx()) {
      assertThat(connackReason(tls("8883", null), options -> options.username("ann")))
          .isEqualTo(ReasonCode.SUCCESS);
      assertThat(connackReason(webSocket(), options -> options.username("bob")))
          .isEqualTo(ReasonCode.SUCCESS);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "any-path: false | NOT_AUTHORIZED",
        "allow-anonymous: false, allow-local-anonymous: true, trusted-proxies: [127.0.0.1] | NOT_AUTHORIZED",
        "allow-anonymous: true | SUCCESS"
      })
  void a_remote_client_behind_a_proxy_on_this_machine_is_not_local(String keys, ReasonCode expected)
      throws IOException {
    InetSocketAddress direct = standIn("10.0.0.1:8083");
    String yaml =
        "listeners: [{bind: '127.0.0.1:%d', transport: websocket, %s}]"
            .formatted(direct.getPort(), keys);
    try (var _ = node(yaml, 0);
        var _ = nginx();
        var stranger = new MqttSocket("stranger", webSocket(), MQTT_5)) {
      assertThat(
              connackReason(
                  Link.tcp(direct).webSocket("localhost", "/mqtt", List.of("mqtt")),
                  options -> options))
          .isEqualTo(ReasonCode.SUCCESS);

      assertThat(
              stranger
                  .sendConnect("stranger", options -> options)
                  .expect(Packet.Connack.class)
                  .reason())
          .isEqualTo(expected);
      if (expected == ReasonCode.SUCCESS) {
        assertThat(
                stranger.suback(Properties.NONE, MqttSocket.subscription("$events/#", 0)).reasons())
            .containsExactly(ReasonCode.NOT_AUTHORIZED);
      }
    }
  }
}
