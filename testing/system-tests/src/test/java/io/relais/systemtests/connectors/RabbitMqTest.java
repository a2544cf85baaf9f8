package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.systemtests.connectors.Flows.state;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.RealServer;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the connectors that write to RabbitMQ (sinks) and read from it (sources), against a real
/// RabbitMQ server.
@Tag("servers")
class RabbitMqTest {
  @TempDir static Path folder;
  private static final int SECURE_PORT = ServerProcess.freePort();
  private static Certificates files;
  private static RealServer server;
  @RegisterExtension final ProcessCluster nodes = new ProcessCluster();

  @BeforeAll
  static void start() throws IOException {
    files = Certificates.make(folder.resolve("tls"));
    Files.writeString(folder.resolve("plugins"), "[rabbitmq_auth_mechanism_ssl].");
    Path users =
        Files.writeString(
            folder.resolve("users.json"),
            Api.json(
                """
    {'vhosts': [{'name': '/'}, {'name': 'certified'}],
     'users': [{'name': 'guest', 'password': 'guest', 'tags': []}, {'name': 'localhost', 'password_hash': '', 'tags': []}],
     'permissions': [
       {'user': 'guest', 'vhost': '/', 'configure': '.*', 'write': '.*', 'read': '.*'},
       {'user': 'localhost', 'vhost': 'certified', 'configure': '.*', 'write': '.*', 'read': '.*'}],
     'topic_permissions': [{'user': 'guest', 'vhost': '/', 'exchange': 'amq.topic', 'write': '^(?!p.typo)', 'read': '.*'}]}
    """));
    server =
        RealServer.rabbitMq(
            folder,
            "max_message_size = 10000",
            "load_definitions = " + users,
            "auth_mechanisms.1 = PLAIN",
            "auth_mechanisms.2 = EXTERNAL",
            "ssl_cert_login_from = subject_alternative_name",
            "ssl_cert_login_san_type = dns",
            "ssl_options.verify = verify_peer",
            "ssl_options.fail_if_no_peer_cert = false",
            "ssl_options.cacertfile = " + files.authority(),
            "listeners.ssl.1 = 127.0.0.1:" + SECURE_PORT,
            "listeners.ssl.2 = 127.0.0.2:" + SECURE_PORT,
            "ssl_options.certfile = " + files.certificate(),
            "ssl_options.keyfile = " + files.key());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Connection connect() throws Exception {
    var factory = new ConnectionFactory();
    factory.setHost("127.0.0.1");
    factory.setPort(server.port());
    return factory.newConnection();
  }

  @Test
  @Tag("release")
  void a_server_that_stops_reading_makes_the_sink_fail() throws IOException {
    Flows.assertThatAStalledWriteFails("type=rabbitmq", server);
  }

  @Test
  void nothing_is_lost_when_rabbitmq_and_relais_are_killed() throws Exception {
    try (Connection connection = connect()) {
      connection.createChannel().queueDeclare("trip", true, false, false, Map.of());
    }
    RoundTrip.assertThatNothingIsLost(nodes, server, "type=rabbitmq queue=trip");
  }

  @Test
  void topics_become_routing_keys_and_rejected_messages_are_counted() throws Exception {
    try (Connection connection = connect();
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.rules.r. filter=plant/# to.0=s telemetry.sinks.s. type=rabbitmq url=%s format=payload batch-time=0s",
                    server.url()))) {
      Api api = Api.ready(relais);
      Channel channel = connection.createChannel();
      String queue = channel.queueDeclare().getQueue();
      channel.queueBind(queue, "amq.topic", "plant.lyon.*");
      Properties properties =
          Properties.builder()
              .addUser("CC", "other")
              .addUser("mqtt-topic", "forged")
              .addUser("unit", "K")
              .build();
      relais
          .clients()
          .connected(MQTT_5)
          .publish("plant/unbound", "1", 1)
          .publish("plant/lyon/large", "x".repeat(20_000), 1)
          .publish("plant/lyon/" + "x".repeat(300), "1", 1)
          .publish("plant/lyon/press", "21", 1, false, properties);

      soon(
          () ->
              assertThat(state(api, "sinks", "s").toString())
                  .contains(Api.json("'written':1,'failed':3")));
      GetResponse got = channel.basicGet(queue, true);
      assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("plant.lyon.press");
      assertThat(got.getProps().getHeaders().toString())
          .contains("mqtt-topic=plant/lyon/press", "unit=K")
          .doesNotContain("CC");
      assertThat(api.post("/api/v1/sinks/s/test", "").body())
          .contains("has the exchange amq.topic");
    }
  }

  @Test
  void messages_wait_for_a_queue_that_is_missing_or_full() throws Exception {
    try (Connection connection = connect();
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.rules.r. filter=a to.0=s telemetry.sinks.s. type=rabbitmq url=%s queue=small format=payload batch-time=0s",
                    server.url()))) {
      Api api = Api.ready(relais);
      Flows.publish(relais.clients().connected(MQTT_5), "a", 1, 0, 5);
      soon(() -> assertThat(state(api, "sinks", "s").toString()).contains("no queue matches"));
      Channel channel = connection.createChannel();
      channel.queueDeclare(
          "small", true, false, false, Map.of("x-max-length", 3, "x-overflow", "reject-publish"));
      soon(() -> assertThat(state(api, "sinks", "s").toString()).contains("may be full"));

      List<String> arrived = new CopyOnWriteArrayList<>();
      channel.basicConsume(
          "small",
          true,
          (_, delivery) -> arrived.add(new String(delivery.getBody(), UTF_8)),
          _ -> {});
      soon(() -> assertThat(arrived).containsExactly("0", "1", "2", "3", "4"));
    }
  }

  @Test
  void tls_verifies_the_ca_and_the_host_name() {
    Flows.assertThatTlsChecks("type=rabbitmq", "amqps", SECURE_PORT, files);
  }

  @ParameterizedTest
  @CsvSource({"p/typo, 1, access to topic", "p/good, 20000, max size"})
  void one_refused_message_among_a_thousand_blocks_and_repeats_nothing(
      String topic, int bytes, String reason) throws Exception {
    try (Connection connection = connect()) {
      Channel channel = connection.createChannel();
      String queue = channel.queueDeclare("all-" + bytes, true, false, true, Map.of()).getQueue();
      channel.queueBind(queue, "amq.topic", "p.*");

      assertThat(
              Flows.refuseOneOfAThousand(
                  "type=rabbitmq format=payload url=" + server.url(), topic, "x".repeat(bytes)))
          .contains(reason);

      assertThat(channel.messageCount(queue)).isEqualTo(999);
      List<Integer> arrived = new CopyOnWriteArrayList<>();
      channel.basicConsume(
          queue,
          true,
          (_, delivery) -> arrived.add(Integer.valueOf(new String(delivery.getBody(), UTF_8))),
          _ -> {});
      soon(() -> assertThat(arrived).isEqualTo(Flows.numbers(999)));
    }
  }

  @Test
  @Tag("release")
  void a_source_continues_in_a_stream_after_each_restart(@TempDir Path data) throws Exception {
    String source = "type=rabbitmq queue=log url=" + server.url();
    try (Connection connection = connect()) {
      Channel channel = connection.createChannel();
      channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
      channel.confirmSelect();
      Flows.runSource(data, source, "'connected':true");

      for (int count : List.of(5, 3)) {
        for (int i = 0; i < count; i++) {
          channel.basicPublish("", "log", null, new byte[1]);
        }
        channel.waitForConfirmsOrDie();
        Flows.runSource(data, source, "'received':" + count + ",'sent':0,'rejected':0");
      }
    }
  }

  @Test
  void dots_response_topics_and_correlation_data_survive_a_round_trip() throws Exception {
    try (Connection connection = connect()) {
      Channel channel = connection.createChannel();
      channel.queueDeclare("calls", true, false, false, Map.of());
      channel.queueBind("calls", "amq.topic", "call.*");
    }
    try (var relais =
        EmbeddedRelais.start(
            keys(
                "telemetry.rules.r. filter=call/# to.0=s telemetry.sinks.s. %1$s batch-time=0s telemetry.sources.s. %1$s queue=calls to=back/{key}",
                "type=rabbitmq dot=%2E url=" + server.url()))) {
      var client =
          relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT).subscribe("back/#", 1);
      for (byte[] correlation : List.of(new byte[] {'4', '2'}, new byte[] {0, -1})) {
        relais
            .clients()
            .connected(MQTT_5)
            .publish(
                "call/v1.2",
                "x",
                1,
                false,
                Properties.builder()
                    .add(Property.RESPONSE_TOPIC, "to/a.b")
                    .add(Property.CORRELATION_DATA, correlation)
                    .build());

        var back = client.receive();

        assertThat(back.topic()).isEqualTo("back/call/v1.2");
        assertThat(back.properties().string(Property.RESPONSE_TOPIC)).isEqualTo("to/a.b");
        assertThat(back.properties().binary(Property.CORRELATION_DATA)).isEqualTo(correlation);
      }
    }
  }

  @Test
  void a_client_certificate_is_enough_to_log_in() {
    try (var relais =
        EmbeddedRelais.start(
            keys(
                "telemetry.sinks.s. type=rabbitmq url=amqps://127.0.0.1:%d/certified ca=%s certificate=%s certificate-key=%s",
                SECURE_PORT, files.authority(), files.certificate(), files.key()))) {
      assertThat(Api.ready(relais).post("/api/v1/sinks/s/test", "").body())
          .contains("has the exchange");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "classic", "quorum"})
  @Tag("release")
  void a_source_misses_nothing_of_a_queue_that_was_created_again(String type) throws Exception {
    String queue = "anew-" + type;
    try (Connection connection = connect();
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.sources.s. type=rabbitmq queue=%s to=a url=%s timeout=2s",
                    queue, server.url()))) {
      Api api = Api.ready(relais);
      Channel channel = connection.createChannel();
      Flows.awaitState(api, "sources", "NOT_FOUND");

      int total = 0;
      for (int messages : List.of(2, 1, 3)) {
        createAgain(channel, queue, type, messages);
        total += messages;
        Flows.awaitState(api, "sources", "'received':" + total + ",");
      }
      channel.queueDelete(queue);

      Flows.awaitState(api, "sources", "'connected':false,'failing':true");
    }
  }

  /// Replaces a queue with a new one that holds `messages` messages, which are all the same.
  private static void createAgain(Channel channel, String queue, String type, int messages)
      throws Exception {
    channel.queueDelete(queue);
    channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", type));
    publish(channel, queue, messages);
  }

  private static void publish(Channel channel, String queue, int messages) throws Exception {
    channel.confirmSelect();
    for (int i = 0; i < messages; i++) {
      channel.basicPublish("", queue, null, new byte[1]);
    }
    channel.waitForConfirmsOrDie();
  }

  @ParameterizedTest
  @CsvSource({
    "stream, stream, 0",
    "stream, stream, 2",
    "stream, stream, 9",
    "stream, quorum, 2",
    "classic, stream, 2"
  })
  void a_source_reads_all_of_a_queue_that_was_created_again_while_relais_was_down(
      String before, String after, int waiting, @TempDir Path data) throws Exception {
    String queue = "down-" + before + after + waiting;
    String[] settings =
        keys(
            "store=disk data=%s telemetry.sources.s. type=rabbitmq queue=%s to=a url=%s",
            data, queue, server.url());
    try (Connection connection = connect()) {
      Channel channel = connection.createChannel();
      createAgain(channel, queue, before, 0);
      try (var relais = EmbeddedRelais.start(settings)) {
        Api api = Api.ready(relais);
        Flows.awaitState(api, "sources", "'connected':true");
        publish(channel, queue, 5);
        Flows.awaitState(api, "sources", "'received':5,");
      }

      createAgain(channel, queue, after, waiting);

      try (var relais = EmbeddedRelais.start(settings)) {
        Api api = Api.ready(relais);
        Flows.awaitState(api, "sources", "'connected':true,'failing':false,'received':" + waiting);
        publish(channel, queue, 1);
        Flows.awaitState(
            api, "sources", "'received':%d,'sent':0,'rejected':0".formatted(waiting + 1));
      }
    }
  }

  @Test
  void a_position_of_version_1_is_kept_unless_the_stream_is_shorter() throws Exception {
    try (Connection connection = connect();
        var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      Channel channel = connection.createChannel();
      createAgain(channel, "older", "stream", 5);

      for (var source : Map.of("kept", 3, "outdated", 9).entrySet()) {
        String position =
            Api.json("{'address': '%s', 'position': 'older\\n%d'}")
                .formatted(server.url(), source.getValue());
        relais
            .administration()
            .submit(new Command.PutDocument("sources", source.getKey(), false, position))
            .join();
        Flows.change(
            api,
            "telemetry.sources." + source.getKey(),
            "{'type': 'rabbitmq', 'queue': 'older', 'to': 'a', 'url': '%s'}"
                .formatted(server.url()));
        Flows.awaitConnected(api, "sources", source.getKey(), true);
      }
      publish(channel, "older", 1);

      soon(
          () -> assertThat(state(api, "sources", "outdated").get("received").asInt()).isEqualTo(6));
      soon(() -> assertThat(state(api, "sources", "kept").get("received").asInt()).isEqualTo(3));
      // Version 1 parses the rest of this string as a number.
      soon(
          () ->
              assertThat(relais.administration().store().documents().get("sources", "kept"))
                  .contains("\"position\":\"older\\n6\""));
    }
  }
}
