package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.connectors.Flows.awaitConnected;
import static io.relais.systemtests.connectors.Flows.change;
import static io.relais.systemtests.connectors.Flows.drain;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.systemtests.connectors.Flows.state;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.formats.tls.ClientTls;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.telemetry.Asking;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests bridges between Relais and a real Mosquitto server.
@Tag("servers")
class BridgeTest {
  private static final String BOTH =
      "bridges.b. url=%s topics.0.filter=# topics.0.direction=both topics.0.qos=2 topics.0.local-prefix=here/ topics.0.remote-prefix=there/ ";

  @RegisterExtension final ProcessCluster nodes = new ProcessCluster();
  @TempDir Path folder;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private RealServer mosquitto;
  private Clients remoteClients;
  private EmbeddedRelais relais;
  private Api api;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private <T extends AutoCloseable> T closeAfterTest(T resource) {
    opened.push(resource);
    return resource;
  }

  private void startMosquitto(String... options) throws IOException {
    mosquitto =
        closeAfterTest(
            RealServer.mosquitto(
                folder,
                Stream.concat(Stream.of("set_tcp_nodelay true"), Stream.of(options))
                    .toArray(String[]::new)));
    remoteClients = closeAfterTest(new Clients(new BrokerUnderTest.Elsewhere(mosquitto.address())));
  }

  private void startRelais(String settings, Object... values) {
    relais =
        closeAfterTest(
            EmbeddedRelais.start(
                keys("store=disk data=" + folder.resolve("data") + " " + settings, values)));
    api = Api.ready(relais);
  }

  private void startBridge(String extraSettings) {
    startRelais(BOTH + extraSettings, mosquitto.url());
    awaitConnected(api, "bridges", "b", true);
  }

  private MqttSocket connectLocal() {
    return relais.clients().connected(MQTT_5).timeout(TIMEOUT);
  }

  private MqttSocket connectRemote() {
    return remoteClients.connected(MQTT_5).timeout(TIMEOUT);
  }

  private static String next(MqttSocket client) {
    Packet.Publish message = client.receive();
    return message.topic() + " " + text(message) + " " + message.qos();
  }

  private void awaitError(String part) {
    soon(() -> assertThat(state(api, "bridges", "b").get("lastError").asString("")).contains(part));
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1", "3.1"})
  void messages_cross_in_both_directions_and_do_not_come_back(String protocol) throws IOException {
    startMosquitto();
    startBridge("protocol=" + protocol);
    assertThatMessagesCross();
    soon(
        () ->
            assertThat(api.get("/metrics").body())
                .containsPattern("relais_bridge_messages_sent_total\\{.*} 4"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"mqttv50", "mqttv311"})
  void messages_cross_when_mosquitto_initiates_the_bridge(String protocol) throws IOException {
    startRelais("");
    startMosquitto(
        "connection up",
        "address 127.0.0.1:" + relais.tcp().getPort(),
        "bridge_protocol_version " + protocol,
        "topic # both 2 there/ here/");
    soon(() -> assertThat(api.get("/api/v1/subscriptions").body()).contains("here/#"));
    assertThatMessagesCross();
  }

  @Test
  void an_imported_bridge_signs_in_over_tls_and_carries_messages_both_ways() throws IOException {
    Certificates files = Certificates.make(folder.resolve("tls"));
    Path users = folder.resolve("users");
    Commands.run("mosquitto_passwd", "-c", "-b", users.toString(), "plant", "a secret");
    int port = ServerProcess.freePort();
    startMosquitto(
        "password_file " + users,
        "listener " + port + " 127.0.0.1",
        "certfile " + files.certificate(),
        "keyfile " + files.key());
    Path old =
        Files.writeString(
            folder.resolve("old.conf"),
            """
            connection up
            address 127.0.0.1:%d
            bridge_cafile %s
            remote_username plant
            remote_password a secret
            topic # both 2 here/ there/
            """
                .formatted(port, files.authority()));
    Path yaml = folder.resolve("relais.yaml");

    String output =
        Commands.run(
            RelaisProcess.command(
                    List.of(), "config", "import", old.toString(), "-o", yaml.toString())
                .toArray(String[]::new));

    assertThat(output + Files.readString(yaml)).contains("Wrote").doesNotContain("a secret");
    RelaisProcess imported = closeAfterTest(RelaisProcess.start(yaml));
    assertThat(next(connectRemote().subscribe("$SYS/broker/connection/+/state", 0)))
        .endsWith(".up/state 1 0");
    MqttSocket local = closeAfterTest(new Clients(imported)).connected(MQTT_5).timeout(TIMEOUT);
    MqttSocket remote = connectRemote().subscribe("there/a", 2);
    local.publish("here/a", "out", 2);
    assertThat(next(remote)).isEqualTo("there/a out 2");
    local.subscribe("here/b", 2);
    connectRemote().publish("there/b", "in", 2);
    assertThat(next(local)).isEqualTo("here/b in 2");
  }

  private void assertThatMessagesCross() {
    MqttSocket local = connectLocal().subscribe("here/#", 2);
    MqttSocket remote = connectRemote().subscribe("there/#", 2);
    for (int qos = 0; qos <= 2; qos++) {
      connectLocal().publish("here/a", "out", qos);
      assertThat(List.of(next(local), next(remote)))
          .containsExactly("here/a out " + qos, "there/a out " + qos);
      connectRemote().publish("there/b", "in", qos);
      assertThat(List.of(next(local), next(remote)))
          .containsExactly("here/b in " + qos, "there/b in " + qos);
    }
    connectLocal().publishRetained("here/r", "ours", 1);
    assertThat(List.of(next(local), next(remote)))
        .containsExactly("here/r ours 1", "there/r ours 1");
    connectRemote().publishRetained("there/s", "theirs", 1);
    assertThat(List.of(next(local), next(remote)))
        .containsExactly("here/s theirs 1", "there/s theirs 1");
    assertThat(next(connectRemote().subscribe("there/r", 1))).isEqualTo("there/r ours 1");
    assertThat(next(connectLocal().subscribe("here/s", 1))).isEqualTo("here/s theirs 1");
  }

  @Test
  void message_properties_cross_the_bridge() throws IOException {
    startMosquitto();
    startBridge("");
    MqttSocket remote = connectRemote().subscribe("#", 1);
    Properties properties =
        Properties.builder().add(Property.CONTENT_TYPE, "text/plain").addUser("unit", "K").build();
    connectLocal().publish("here/a", "1", 1, false, properties);
    assertThat(remote.receive().properties()).isEqualTo(properties);
  }

  @Test
  void qos_2_crosses_exactly_once_in_both_directions_although_relais_is_killed()
      throws IOException {
    int count = 1_500;
    startMosquitto("persistence true");
    remoteClients
        .connected(MQTT_5, options -> options.id("audit").persistent())
        .subscribe("there/out", 1)
        .disconnect();
    String[] settings = keys(BOTH + "protocol=3.1.1", mosquitto.url());
    nodes.startAlone("n", Map.of(), settings);
    awaitConnected(nodes.api("n"), "bridges", "b", true);
    nodes.connect("n", "audit", Connecting::persistent).subscribe("here/in", 1).disconnect();
    mosquitto.process().terminate();
    Flows.publish(nodes.connect("n", "sender", options -> options), "here/out", 2, 0, count);
    assertThat(state(nodes.api("n"), "bridges", "b").get("backlog").asInt()).isEqualTo(count);
    nodes.kill("n");
    mosquitto.startAgain();
    Flows.publish(connectRemote(), "there/in", 2, 0, count);

    MqttSocket watcher = connectRemote().subscribe("there/out", 0);
    try (var killed =
        RelaisProcess.launch(
            Map.of(),
            Stream.concat(
                    Stream.of(settings),
                    Stream.of("node.id=n", "store=disk", "data=" + nodes.home().resolve("n")))
                .toArray(String[]::new))) {
      for (int i = 0; i < count / 5; i++) {
        watcher.receive();
      }
      killed.process().kill();
    }
    nodes.startAlone("n", Map.of(), settings);
    nodes.connect("n", "sender", options -> options).publish("here/out", Flows.END, 2);
    connectRemote().publish("there/in", Flows.END, 2);

    assertThat(
            drain(
                remoteClients.connected(
                    MQTT_5, options -> options.id("audit").persistent().resuming())))
        .isEqualTo(Flows.numbers(count));
    assertThat(drain(nodes.connect("n", "audit", options -> options.persistent().resuming())))
        .isEqualTo(Flows.numbers(count));
  }

  @Test
  void messages_are_queued_for_a_broker_that_was_never_reached_until_they_are_discarded() {
    startRelais("limits.session-expiry=1s");
    change(api, "bridges.b", "{'url': 'mqtt://127.0.0.1:1', 'topics': [{'filter': 'a/#'}]}");
    connectLocal().publish("a/1", "x", 1);
    awaitError("Connection refused");
    assertThat(state(api, "bridges", "b").get("backlog").asInt()).isOne();
    assertThat(
            api.get("/api/v1/clients/%24bridge%2Fb").is(200).get("sessionExpirySeconds").isNull())
        .isTrue();
    change(api, "bridges.b", "null");
    assertThat(api.delete("/api/v1/backlogs/bridge/b").is(200).get("messages").asInt()).isOne();
    api.get("/api/v1/clients/%24bridge%2Fb").is(404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1"})
  void changing_the_topics_removes_the_old_subscriptions(String protocol) throws IOException {
    startMosquitto();
    startRelais("");
    for (String filter : List.of("old", "new")) {
      change(
          api,
          "bridges.b",
          "{'url': '%s', 'protocol': '%s', 'topics': [{'filter': '%s', 'direction': 'both'}]}"
              .formatted(mosquitto.url(), protocol, filter));
      awaitConnected(api, "bridges", "b", true);
    }
    MqttSocket remote = connectRemote().subscribe("#", 1);
    connectLocal().publish("old", "x", 1).publish("new", "x", 1);
    assertThat(next(remote)).isEqualTo("new x 1");
    MqttSocket local = connectLocal().subscribe("#", 1);
    connectRemote().publish("old", "y", 1).publish("new", "y", 1);
    assertThat(next(local)).isEqualTo("new y 1");
    assertThat(state(api, "bridges", "b").get("rejected").asInt()).isZero();
  }

  @Test
  void permanently_rejected_messages_are_counted_and_block_nothing() throws IOException {
    startMosquitto("max_qos 1");
    startBridge("packet-bytes=200 . limits.payload-bytes=1KiB limits.topic-levels=8");
    MqttSocket remote = connectRemote().subscribe("there/good", 1);
    MqttSocket local = connectLocal().subscribe("here/fine", 1);
    connectLocal()
        .publish("here/a", "x".repeat(500), 2)
        .publish("here/\u0001", "x", 1)
        .publish("here/good", "1", 2);
    connectRemote()
        .publish("there/a", "x".repeat(1 << 20), 1)
        .publish("there/1/2/3/4/5/6/7/8", "x", 1)
        .publish("there/fine", "2", 1);
    assertThat(List.of(next(remote), next(local)))
        .containsExactly("there/good 1 1", "here/fine 2 1");
    awaitState("'rejected':4,");
    assertThat(api.get("/api/v1/set-aside/bridge/b").content().findValuesAsString("topic"))
        .containsExactly("here/a", "here/\u0001");
    soon(() -> assertThat(Asking.alarms(api)).contains("messages-rejected bridge b"));
  }

  @Test
  void a_message_above_the_size_limit_of_mosquitto_blocks_nothing() throws IOException {
    startMosquitto("message_size_limit 100");
    startBridge("");
    MqttSocket remote = connectRemote().subscribe("#", 1);
    connectLocal()
        .publish("here/a", "x".repeat(500), 1)
        .publish("here/a", "x".repeat(500), 2)
        .publish("here/b", "1", 1);
    assertThat(next(remote)).isEqualTo("there/b 1 1");
    awaitError("refused it");
  }

  @Test
  void invalid_messages_that_mosquitto_passes_on_block_nothing() throws IOException {
    startMosquitto();
    startBridge("");
    MqttSocket local = connectLocal().subscribe("#", 1);
    String topic = "0007 74686572652f61";
    // response topic is "#"
    connectRemote().send("32 10" + topic + "0001 04 08000123").expect(Packet.Puback.class);
    // payload format indicator is 2
    connectRemote().send("32 0e" + topic + "0001 02 0102").expect(Packet.Puback.class);
    // response topic is empty
    connectRemote().send("30 0d" + topic + "03 080000").publish("there/fine", "1", 1);

    assertThat(next(local)).isEqualTo("here/fine 1 1");
    assertThat(state(api, "bridges", "b").get("rejected").asInt()).isEqualTo(3);
  }

  @Test
  void a_topic_that_gets_too_deep_with_its_prefix_blocks_nothing() throws IOException {
    startMosquitto();
    startRelais("bridges.b. url=%s topics.0.filter=# topics.0.remote-prefix=a/b/", mosquitto.url());
    MqttSocket remote = connectRemote().subscribe("#", 1);
    connectLocal().publish("x/".repeat(199) + "x", "x", 1).publish("fine", "1", 1);
    assertThat(next(remote)).isEqualTo("a/b/fine 1 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1"})
  @Tag("release")
  void a_backlog_of_qos_2_does_not_overrun_mosquitto(String protocol) throws IOException {
    startMosquitto("persistence true");
    remoteClients
        .connected(MQTT_5, options -> options.id("audit").persistent())
        .subscribe("#", 1)
        .disconnect();
    mosquitto.process().terminate();
    startRelais(BOTH + "protocol=" + protocol, mosquitto.url());
    Flows.publish(connectLocal(), "here/a", 2, 0, 200);
    mosquitto.startAgain();
    soon(() -> assertThat(state(api, "bridges", "b").get("backlog").asInt()).isZero());
    connectLocal().publish("here/a", Flows.END, 2);

    assertThat(
            drain(
                remoteClients.connected(
                    MQTT_5, options -> options.id("audit").persistent().resuming())))
        .isEqualTo(Flows.numbers(200));
  }

  @Test
  void a_message_that_matches_two_entries_crosses_once() throws IOException {
    startMosquitto();
    startBridge(
        "topics.1.filter=a topics.1.direction=both topics.1.qos=2 topics.1.local-prefix=here/ topics.1.remote-prefix=there/");
    MqttSocket local = connectLocal().subscribe("#", 1);
    connectRemote().publish("there/a", "0", 2).publish("there/b", Flows.END, 2);
    assertThat(drain(local)).containsExactly(0);
  }

  @Test
  void a_broker_that_acks_without_reading_gets_at_most_one_window_and_is_disconnected()
      throws Exception {
    int count = 60;
    var server = closeAfterTest(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    var accepted =
        new FutureTask<>(
            () -> {
              Socket socket = server.accept();
              socket.getOutputStream().write(new byte[] {0x20, 3, 0, 0, 0}); // CONNACK
              return socket;
            });
    Thread.ofPlatform().daemon().start(accepted);
    startRelais(
        "bridges.b. url=mqtt://127.0.0.1:%d topics.0.filter=a keep-alive=5s timeout=2s",
        server.getLocalPort());
    Socket nonReadingSocket = closeAfterTest(accepted.get());
    MqttSocket sender = connectLocal();
    for (int i = 0; i < count; i++) {
      sender.publish("a", "x".repeat(500_000), 1);
    }

    soon(
        () -> {
          try {
            for (int id = 1; id <= count; id++) {
              nonReadingSocket
                  .getOutputStream()
                  .write(new byte[] {0x40, 2, 0, (byte) id}); // PUBACK
            }
          } catch (IOException _) {
            return; // the bridge has closed the connection
          }
          throw new AssertionError("still connected: " + state(api, "bridges", "b"));
        });
    assertThat(state(api, "bridges", "b").get("backlog").asInt()).isPositive();
  }

  @Test
  void a_message_waits_at_the_other_broker_while_relais_has_no_room() throws IOException {
    startMosquitto();
    startBridge(". limits.queue-messages=2 limits.queue-full=reject");
    relais
        .clients()
        .connected(MQTT_5, options -> options.id("audit").persistent())
        .subscribe("#", 1)
        .disconnect();
    Flows.publish(connectRemote(), "there/a", 1, 0, 3);
    awaitError("no room");
    MqttSocket audit =
        relais
            .clients()
            .connected(MQTT_5, options -> options.id("audit").persistent().resuming())
            .timeout(TIMEOUT);
    assertThat(List.of(next(audit), next(audit), next(audit)))
        .containsExactly("here/a 0 1", "here/a 1 1", "here/a 2 1");
  }

  @Test
  void access_rules_do_not_stop_a_bridge_and_nobody_can_take_its_session() throws IOException {
    startMosquitto();
    startBridge(
        "state-topic=online . authorization.rules.0. effect=allow action=all filter=# client-id=reader");
    MqttSocket local =
        relais.clients().connected(MQTT_5, options -> options.id("reader")).subscribe("#", 1);
    MqttSocket stranger =
        relais.clients().open(MQTT_5).sendConnect("$bridge/b", options -> options);
    assertThat(stranger.expect(Packet.Connack.class).reason())
        .isEqualTo(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
    connectRemote().publish("there/a", "1", 1);
    assertThat(next(local)).isEqualTo("here/a 1 1");
    assertThat(next(connectRemote().subscribe("online", 0))).isEqualTo("online 1 0");
  }

  @Test
  void tls_verifies_the_ca_and_host_name_and_presents_a_client_certificate() throws IOException {
    Certificates files = Certificates.make(folder.resolve("tls"));
    int port = ServerProcess.freePort();
    String tls =
        "cafile %s\ncertfile %s\nkeyfile %s\nrequire_certificate true"
            .formatted(files.authority(), files.certificate(), files.key());
    startMosquitto("listener " + port + " 127.0.0.1", tls, "listener " + port + " 127.0.0.2", tls);
    startRelais(
        """
      bridges.b. url=mqtts://127.0.0.1:%1$s topics.0.filter=a ca=%2$s certificate=%3$s certificate-key=%4$s
      bridges.name. url=mqtts://127.0.0.2:%1$s topics.0.filter=a ca=%2$s certificate=%3$s certificate-key=%4$s
      bridges.authority. url=mqtts://127.0.0.1:%1$s topics.0.filter=a certificate=%3$s certificate-key=%4$s
      """,
        port, files.authority(), files.certificate(), files.key());
    MqttSocket remote = connectRemote().subscribe("a", 1);
    connectLocal().publish("a", "secret", 1);
    assertThat(next(remote)).isEqualTo("a secret 1");
    soon(
        () ->
            assertThat(state(api, "bridges", "name").toString())
                .contains("No subject alternative names"));
    soon(
        () ->
            assertThat(state(api, "bridges", "authority").toString())
                .contains("certification path"));
  }

  @Test
  void in_a_cluster_the_next_leader_takes_over_the_bridge() throws IOException {
    startMosquitto();
    nodes.create("n1", "n2", "n3");
    change(
        nodes.api("n1"),
        "bridges.b",
        "{'url': '%s', 'topics': [{'filter': '#', 'direction': 'both', 'qos': 2}]}"
            .formatted(mosquitto.url()));
    awaitConnected(nodes.api("n1"), "bridges", "b", true);
    String leader = state(nodes.api("n1"), "bridges", "b").get("node").asString();
    String other = leader.equals("n1") ? "n2" : "n1";
    MqttSocket local = nodes.connect(other, "audit", Connecting::persistent).subscribe("in", 1);
    MqttSocket remote = connectRemote().subscribe("out", 1);
    MqttSocket sender = nodes.connect(other, "sender", options -> options).timeout(TIMEOUT);

    Flows.publish(sender, "out", 2, 0, 200);
    Flows.publish(connectRemote(), "in", 2, 0, 400);
    nodes.kill(leader);
    Flows.publish(sender, "out", 2, 200, 400);
    sender.publish("out", Flows.END, 2);
    connectRemote().publish("in", Flows.END, 2);

    assertThat(drain(remote)).isEqualTo(Flows.numbers(400));
    assertThat(drain(local)).isEqualTo(Flows.numbers(400));
  }

  private void awaitState(String part) {
    soon(() -> assertThat(state(api, "bridges", "b").toString()).contains(Api.json(part)));
  }

  private String acl(String lines) throws IOException {
    return "acl_file " + Files.writeString(folder.resolve("acl"), "topic read #\n" + lines + "\n");
  }

  @Test
  void in_mqtt_3_one_refused_message_among_a_thousand_blocks_and_repeats_nothing()
      throws IOException {
    startMosquitto("max_packet_size 1000");
    startRelais("bridges.b. url=%s protocol=3.1.1 topics.0.filter=p/#", mosquitto.url());
    MqttSocket remote = connectRemote().subscribe("#", 0);

    Flows.publishAround(relais, "p/good", "x".repeat(5_000));
    connectLocal().publish("p/good", Flows.END, 1);

    assertThat(drain(remote)).isEqualTo(Flows.numbers(999));
    awaitState("'rejected':1,'backlog':0");
    assertThat(api.get("/api/v1/bridges/b/failures").body()).contains("p/good");
  }

  @Test
  void a_valid_message_queued_behind_many_refused_ones_is_delivered() throws IOException {
    startMosquitto(acl("topic write there/good"));
    startBridge("");
    MqttSocket remote = connectRemote().subscribe("#", 0);

    Flows.publish(connectLocal(), "here/bad", 2, 0, 1_100);
    connectLocal().publish("here/good", "1", 2);

    assertThat(next(remote)).isEqualTo("there/good 1 0");
    awaitState("'rejected':1100,'backlog':0");
  }

  @Test
  void set_aside_messages_cross_on_request_and_replace_no_newer_retained_value()
      throws IOException {
    startMosquitto(acl("topic write there/good"));
    startBridge("");
    MqttSocket local =
        connectLocal().publishRetained("here/a", "old", 1).publishRetained("here/b", "only", 1);
    Flows.publish(local, "here/bad", 2, 0, 100);
    local.publish("here/good", "1", 1);
    awaitState("'rejected':102,'backlog':0");
    String path = "/api/v1/set-aside/bridge/b";
    api.post(path + "/retry", "").is(200);
    awaitState("'rejected':204,'backlog':0");
    assertThat(api.get(path).body()).contains("\"topic\":\"here/a\"", "not authorized");

    acl("topic write #");
    Commands.run("kill", "-HUP", "" + mosquitto.process().pid());
    MqttSocket remote = connectRemote().subscribe("there/a", 1);
    local.publishRetained("here/a", "new", 1);
    assertThat(next(remote)).isEqualTo("there/a new 1");
    MqttSocket counter = connectRemote().subscribe("there/bad", 0);
    assertThat(api.post(path + "/retry", "").is(200).get("messages").asInt()).isEqualTo(102);

    local.publish("here/bad", Flows.END, 2);
    assertThat(drain(counter)).isEqualTo(Flows.numbers(100));
    assertThat(next(connectRemote().subscribe("there/a", 1))).isEqualTo("there/a new 1");
    assertThat(next(connectRemote().subscribe("there/b", 1))).isEqualTo("there/b only 1");
    assertThat(api.get(path).get("items")).isEmpty();
  }

  @Test
  void a_refused_retained_value_is_not_set_aside_again_on_each_connection() throws IOException {
    startMosquitto(acl("topic write there/good"));
    String outgoing = "bridges.b. url=%s topics.0.filter=+ topics.0.remote-prefix=there/";
    startRelais(outgoing, mosquitto.url());
    awaitConnected(api, "bridges", "b", true);
    connectLocal().publishRetained("a", "on", 1).publish("good", "1", 1);
    awaitState("'rejected':1,'backlog':0");
    relais.close();

    startRelais(outgoing, mosquitto.url());
    awaitConnected(api, "bridges", "b", true);
    connectLocal()
        .publishRetained("b", "on", 1)
        .publishRetained("b", "on", 1)
        .publish("good", "2", 1);

    awaitState("'rejected':3,'backlog':0");
    assertThat(api.get("/api/v1/set-aside/bridge/b").content().findValuesAsString("topic"))
        .containsExactly("a", "b", "b");
  }

  @Test
  void a_repeated_retained_value_is_set_aside_if_the_connection_forwards_no_copy()
      throws IOException {
    startMosquitto(acl("topic read #\ntopic write there/good"));
    String both =
        "bridges.b. url=%s topics.0.filter=+ topics.0.remote-prefix=there/ topics.0.direction=both";
    for (int run = 1; run <= 2; run++) {
      startRelais(both, mosquitto.url());
      awaitConnected(api, "bridges", "b", true);
      connectLocal().publishRetained("a", "on", 1).publish("good", "1", 1);
      awaitState("'rejected':1,'backlog':0");
      assertThat(api.get("/api/v1/set-aside/bridge/b").content().findValuesAsString("topic"))
          .hasSize(run);
      relais.close();
    }
  }

  /// Without a limit for its queues, Mosquitto disconnects after each denial.
  @Test
  @Tag("release")
  void a_message_arrives_behind_denied_ones_that_each_end_the_connection() throws IOException {
    startMosquitto(acl("topic read #\ntopic write there/good"), "max_queued_messages 0");
    startRelais(
        "bridges.b. url=%s topics.0.filter=+ topics.0.remote-prefix=there/", mosquitto.url());
    awaitConnected(api, "bridges", "b", true);

    MqttSocket local = connectLocal();
    IntStream.range(0, 1_000).forEach(n -> local.publish("a" + n % 25, "1", 1));
    local.publish("good", "1", 1);

    awaitState("'sent':1,'rejected':1000,'backlog':0");
  }

  @Test
  void a_backlog_survives_a_wrong_acl_and_its_first_message_can_be_skipped() throws IOException {
    startMosquitto(acl(""));
    startBridge("");
    MqttSocket remote = connectRemote().subscribe("#", 0);
    Flows.publish(connectLocal(), "here/a", 1, -1, 500);
    awaitError("not authorized");
    soon(() -> api.post("/api/v1/bridges/b/skip", "").is(200));
    awaitState("'rejected':1,'backlog':500");

    acl("topic write #");
    Commands.run("kill", "-HUP", "" + mosquitto.process().pid());

    awaitState("'backlog':0");
    connectLocal().publish("here/a", Flows.END, 1);
    assertThat(drain(remote)).isEqualTo(Flows.numbers(500));
  }

  @ParameterizedTest
  @CsvSource({"5, 2", "3.1.1, 0"})
  void messages_are_downgraded_for_a_broker_without_retain_and_qos_2_support(
      String protocol, int qos) throws IOException {
    startMosquitto("retain_available false", "max_qos 1");
    startRelais(
        "bridges.b. url=%s protocol=%s state-topic=online topics.0.filter=a topics.0.qos=2",
        mosquitto.url(), protocol);
    MqttSocket remote = connectRemote().subscribe("a", 0);
    awaitConnected(api, "bridges", "b", true);

    connectLocal().publishRetained("a", "1", qos);

    assertThat(next(remote)).isEqualTo("a 1 0");
    awaitState("'rejected':0,'backlog':0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1"})
  @Tag("release")
  void an_old_retained_value_does_not_return_while_a_slow_backlog_crosses(String protocol)
      throws IOException {
    startMosquitto();
    connectRemote().publishRetained("r", "old", 1);
    startRelais("");
    String bridge =
        "{'url': '%s', 'protocol': '%s', 'rate': 20, 'topics': [{'filter': '#', 'direction': 'both'}]}";
    change(api, "bridges.b", bridge.formatted("mqtt://127.0.0.1:1", protocol));
    Flows.publish(connectLocal(), "a", 1, 0, 125);
    connectLocal().publishRetained("r", "new", 1);
    MqttSocket local = connectLocal().subscribe("r", 1);
    assertThat(next(local)).isEqualTo("r new 1");

    change(api, "bridges.b", bridge.formatted(mosquitto.url(), protocol));

    awaitState("'backlog':0");
    assertThat(next(connectRemote().subscribe("r", 1))).isEqualTo("r new 1");
    connectRemote().publishRetained("r", Flows.END, 1);
    assertThat(
            Stream.generate(() -> text(local.receive()))
                .takeWhile(payload -> !payload.equals(Flows.END)))
        .doesNotContain("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1", "3.1"})
  void a_fetched_retained_message_crosses_only_if_it_differs_from_the_stored_one(String protocol)
      throws IOException {
    startMosquitto();
    MqttSocket remote = connectRemote();
    List<String> topics = List.of("dead", "changed", "repeated", "queued");
    topics.forEach(topic -> remote.publishRetained(topic, "1", 1));
    startRelais("");
    MqttSocket local = connectLocal().subscribe("in/#", 0);
    String bridge =
        "{'url': '%s', 'protocol': '%s', 'topics': [{'filter': '+', 'direction': 'in', 'local-prefix': 'in/'}]}";
    change(api, "bridges.b", bridge.formatted(mosquitto.url(), protocol));
    assertThat(topics.stream().map(_ -> next(local))).hasSize(4).allMatch(m -> m.endsWith("1 0"));
    awaitConnected(api, "bridges", "b", true);
    change(api, "bridges.b", bridge.formatted("mqtt://127.0.0.1:1", protocol));
    awaitConnected(api, "bridges", "b", false);
    remote.publishRetained("changed", "2", 0).publishRetained("repeated", "1", 1);
    remote.publishRetained("queued", "1", 1).publishRetained("queued", "2", 1);

    change(api, "bridges.b", bridge.formatted(mosquitto.url(), protocol));
    awaitConnected(api, "bridges", "b", true);
    remote.publishRetained("changed", "2", 1).publish("end", "1", 1);

    assertThat(Stream.generate(() -> next(local)).takeWhile(m -> !m.startsWith("in/end")))
        .containsExactly(
            "in/repeated 1 0",
            "in/queued 1 0",
            "in/queued 2 0",
            "in/changed 2 0",
            "in/changed 2 0");
    remote.publishRetained("dead", "1", 1);
    assertThat(next(local)).isEqualTo("in/dead 1 0");
  }

  @Test
  void without_the_bridge_bit_a_value_that_returns_to_the_stored_one_crosses() throws IOException {
    startMosquitto();
    MqttSocket remote = connectRemote().publishRetained("cellar", "wet", 1);
    startRelais("");
    MqttSocket local = connectLocal().subscribe("cellar", 0);
    String bridge =
        "{'url': '%s', 'protocol': '3.1.1', 'try-private': false, 'topics': [{'filter': 'cellar', 'direction': 'in'}]}";
    change(api, "bridges.b", bridge.formatted(mosquitto.url()));
    assertThat(next(local)).isEqualTo("cellar wet 0");
    remote.publishRetained("cellar", "dry", 0);
    assertThat(next(local)).isEqualTo("cellar dry 0");
    change(api, "bridges.b", bridge.formatted("mqtt://127.0.0.1:1"));
    awaitConnected(api, "bridges", "b", false);
    remote.publishRetained("cellar", "wet", 0);

    change(api, "bridges.b", bridge.formatted(mosquitto.url()));

    assertThat(next(local)).isEqualTo("cellar wet 0");
  }

  @Test
  void a_retained_value_that_changed_on_both_brokers_converges() throws IOException {
    startMosquitto();
    startRelais("");
    String bridge = "{'url': '%s', 'topics': [{'filter': 'r', 'direction': 'both'}]}";
    change(api, "bridges.b", bridge.formatted(mosquitto.url()));
    awaitConnected(api, "bridges", "b", true);
    change(api, "bridges.b", bridge.formatted("mqtt://127.0.0.1:1"));
    connectRemote().publishRetained("r", "theirs", 1);
    MqttSocket local = connectLocal().publishRetained("r", "ours", 1).subscribe("r", 0);

    change(api, "bridges.b", bridge.formatted(mosquitto.url()));

    assertThat(List.of(next(local), next(local), next(local)))
        .containsExactly("r ours 0", "r theirs 0", "r ours 0");
    assertThat(next(connectRemote().subscribe("r", 0))).isEqualTo("r ours 0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1"})
  @Tag("release")
  void more_retained_messages_arrive_than_the_queue_of_mosquitto_holds(String protocol)
      throws IOException {
    startMosquitto("max_queued_messages 1000");
    MqttSocket remote = connectRemote();
    Flows.numbers(3_000).forEach(i -> remote.publishRetained("r/" + i, "x", 1));

    startRelais(
        "bridges.b. url=%s protocol=%s topics.0.filter=r/# topics.0.direction=in",
        mosquitto.url(), protocol);

    soon(
        () ->
            assertThat(relais.administration().store().sizes().retainedMessages())
                // the extra one is the retained message in which the bridge reports its state
                .isEqualTo(3_001));
  }

  @Test
  void over_secure_websocket_a_refused_filter_is_named_and_the_others_work() throws IOException {
    Certificates files = Certificates.make(folder.resolve("tls"));
    var other =
        closeAfterTest(
            EmbeddedRelais.start(
                keys(
                    "listeners.1. transport=secure-websocket bind=127.0.0.2:0 tls.certificate=%s tls.key=%s authorization.rules.0. effect=allow action=all filter=a",
                    files.certificate(), files.key())));
    startRelais(
        "bridges.b. url=wss://127.0.0.2:%d/mqtt ca=%s check-host-name=false topics.0.filter=b topics.0.direction=in topics.1.filter=a topics.1.direction=in",
        other.listener(1).getPort(), files.authority());
    awaitConnected(api, "bridges", "b", true);
    MqttSocket local = connectLocal().subscribe("a", 1);

    other.clients().connected(MQTT_5).publish("a", "x".repeat(100_000), 1);

    assertThat(local.receive().payload()).hasSize(100_000);
    awaitError("refused the subscription to b");
  }

  @Test
  void the_bridge_offers_alpn_and_falls_back_to_plain_mqtt_3_for_a_cloud_broker() throws Exception {
    Certificates files = Certificates.make(folder.resolve("tls"));
    var server =
        closeAfterTest(
            new ClientTls(null, files.certificate(), files.key())
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress()));
    server.setSoTimeout((int) TIMEOUT.toMillis());
    startRelais(
        "bridges.b. url=mqtts://127.0.0.1:%d ca=%s alpn=x-amzn-mqtt-ca topics.0.filter=a",
        server.getLocalPort(), files.authority());

    for (int level : List.of(5, 0x84, 4, 5, 0x84, 4)) {
      var socket = closeAfterTest((SSLSocket) server.accept());
      socket.setHandshakeApplicationProtocolSelector((_, offered) -> offered.getFirst());
      assertThat(socket.getInputStream().readNBytes(9)[8] & 0xFF).isEqualTo(level);
      assertThat(socket.getApplicationProtocol()).isEqualTo("x-amzn-mqtt-ca");
      if (level == 0x84) {
        socket.close();
      } else {
        socket.getOutputStream().write(new byte[] {0x20, 2, 0, (byte) (level == 4 ? 0 : 1)});
      }
    }

    awaitConnected(api, "bridges", "b", true);
  }
}
