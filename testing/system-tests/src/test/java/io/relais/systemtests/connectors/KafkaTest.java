package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.connectors.Flows.awaitConnected;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.systemtests.connectors.Flows.state;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Properties;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.telemetry.Asking;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Packages;
import io.relais.testkit.RealServer;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the connectors that write to Kafka (sinks) and read from it (sources), against a real
/// Kafka server.
@Tag("servers")
class KafkaTest {
  @TempDir static Path folder;
  private static final int SECURE_PORT = ServerProcess.freePort();
  private static Certificates files;
  private static RealServer server;
  @RegisterExtension final ProcessCluster nodes = new ProcessCluster();

  @BeforeAll
  static void start() throws IOException {
    files = Certificates.make(folder.resolve("tls"));
    Files.writeString(
        folder.resolve("both.pem"),
        Files.readString(files.key()) + Files.readString(files.certificate()));
    server =
        RealServer.kafka(
            folder,
            "listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{control},SASL_SSL://127.0.0.1:"
                + SECURE_PORT,
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL",
            "ssl.keystore.type=PEM",
            "ssl.keystore.location=both.pem",
            "socket.request.max.bytes=1046528",
            "sasl.enabled.mechanisms=PLAIN,OAUTHBEARER",
            "listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=kafka;",
            "listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_plant='se\"cret';");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Map<String, Object> client() {
    return Map.of(
        "bootstrap.servers", "127.0.0.1:" + server.port(), "auto.offset.reset", "earliest");
  }

  private static void create(String topic, int partitions) throws Exception {
    create(topic, partitions, Map.of("max.message.bytes", "100000"));
  }

  private static void create(String topic, int partitions, Map<String, String> limits)
      throws Exception {
    try (Admin admin = Admin.create(client())) {
      admin
          .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(limits)))
          .all()
          .get();
    }
  }

  private static void awaitRecords(
      String topic, int partition, Consumer<List<ConsumerRecord<String, String>>> assertion) {
    try (var consumer =
        new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, partition)));
      List<ConsumerRecord<String, String>> all = new ArrayList<>();
      soon(
          () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(all::add);
            assertion.accept(all);
          });
    }
  }

  @Test
  void nothing_is_lost_when_kafka_and_relais_are_killed() throws Exception {
    create("trip", 3);
    RoundTrip.assertThatNothingIsLost(nodes, server, "type=kafka topic=trip");
  }

  @Test
  void topic_levels_determine_the_key_and_partition_over_tls_with_a_password() throws Exception {
    create("plant", 3);
    String sink =
        "type=kafka url=kafkas://127.0.0.1:%d topic=plant username=plant ca=%s"
            .formatted(SECURE_PORT, files.authority());
    try (var relais =
        EmbeddedRelais.start(
            keys(
                """
  telemetry.rules.r. filter=plant/{line}/{machine} to.0=s
  telemetry.sinks.s. %1$s password=se"cret key={machine} partition={line} batch-time=0s
  telemetry.sinks.wrong. %1$s password=guessed
  """,
                sink))) {
      Api api = Api.ready(relais);
      relais
          .clients()
          .connected(MQTT_5, options -> options.id("plc"))
          .publish("plant/2/large", "x".repeat(200_000), 1)
          .publish(
              "plant/2/press", "on", 1, false, Properties.builder().addUser("unit", "K").build());

      soon(
          () ->
              assertThat(state(api, "sinks", "s").toString())
                  .contains(Api.json("'written':1,'failed':1")));
      awaitRecords(
          "plant",
          2,
          all ->
              assertThat(all)
                  .map(record -> record.key() + record.value().replace('"', '\''))
                  .singleElement()
                  .asString()
                  .startsWith("press{'id':")
                  .contains(
                      "'topic':'plant/2/press','payload':'on','encoding':'text','qos':1",
                      "'clientId':'plc'",
                      "'user':[['unit','K']]"));
      assertThat(api.post("/api/v1/sinks/s/test", "").body()).contains("partitions: 3");
      assertThat(api.post("/api/v1/sinks/wrong/test", "").body())
          .contains("Invalid username or password")
          .doesNotContain("guessed");
    }
  }

  /// Runs Relais from the release archive, where compression or TLS could break although they work
  /// in other tests: the archive contains only part of the JDK, and keeps native libraries outside
  /// their jars.
  @Test
  @Tag("release")
  void the_archive_reads_every_compression_over_tls_with_a_password(@TempDir Path home)
      throws Exception {
    create("packed", 1);
    List<String> compressions = List.of("gzip", "snappy", "lz4", "zstd");
    int port = ServerProcess.freePort();
    Commands.run("tar", "xf", Packages.archive().toString(), "-C", home.toString());
    Files.writeString(
        home.resolve("relais.yaml"),
        """
        listeners: [{ bind: "127.0.0.1:%d" }]
        admin: { bind: "127.0.0.1:0" }
        streams: { all: { filter: packed } }
        telemetry:
          sources:
            s: { type: kafka, url: "kafkas://127.0.0.1:%d", topic: packed, to: packed, start: earliest,
                 username: plant, password: 'se"cret', ca: "%s" }
        """
            .formatted(port, SECURE_PORT, files.authority()));
    for (String compression : compressions) {
      Map<String, Object> settings =
          Map.of(
              "bootstrap.servers", "127.0.0.1:" + server.port(), "compression.type", compression);
      try (var producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("packed", compression)).get();
      }
    }

    try (var relais =
            ServerProcess.start(
                "relais",
                List.of(home + "/relais/bin/relais", "start", "-c", "relais.yaml"),
                home,
                line -> line.startsWith("Relais is ready"));
        var clients =
            new Clients(
                new BrokerUnderTest.Elsewhere(
                    new InetSocketAddress(server.address().getAddress(), port)))) {
      relais.awaitReady();
      MqttSocket reader =
          clients
              .connected(MQTT_5)
              .timeout(ProcessCluster.TIMEOUT)
              .subscribe("$replay/0/packed", 1);

      assertThat(
              Stream.generate(() -> MqttSocket.text(reader.receive())).limit(compressions.size()))
          .isEqualTo(compressions);
    }
  }

  @Test
  @Tag("release")
  void a_message_from_mosquitto_reaches_kafka_and_the_history_after_all_three_were_killed(
      @TempDir Path edge) throws Exception {
    create("home", 1);
    try (var mosquitto =
        RealServer.mosquitto(
            edge, "persistence true", "autosave_on_changes true", "autosave_interval 1")) {
      String[] settings =
          keys(
              """
    bridges.edge. url=%s topics.0.filter=home/# topics.0.direction=in topics.0.qos=2
    telemetry.rules.home. filter=home/{room} to.0=history to.1=s
    telemetry.sinks.s. type=kafka url=%s topic=home format=payload
    """,
              mosquitto.url(), server.url());
      nodes.startAlone("n", Map.of(), settings);
      awaitConnected(nodes.api("n"), "bridges", "edge", true);
      nodes.kill("n");
      server.kill();
      try {
        assertThat(
                new ProcessBuilder(
                        "mosquitto_pub -h 127.0.0.1 -p %d -q 2 -t home/kitchen -m 21.5"
                            .formatted(mosquitto.port())
                            .split(" "))
                    .start()
                    .waitFor())
            .isZero();
        // Mosquitto acknowledges a message before saving it. Connect another client before the
        // kill, because Mosquitto has saved the message by the time it serves that client.
        try (var clients = new Clients(new BrokerUnderTest.Elsewhere(mosquitto.address()))) {
          clients.connected(MQTT_5).disconnect();
        }
        mosquitto.kill();
        mosquitto.startAgain();
        nodes.startAlone("n", Map.of(), settings);
        soon(() -> assertThat(state(nodes.api("n"), "sinks", "s").get("backlog").asInt()).isOne());
        nodes.kill("n");
      } finally {
        server.startAgain();
      }
      nodes.startAlone("n", Map.of(), settings);

      awaitRecords(
          "home",
          0,
          all ->
              assertThat(all)
                  .map(record -> record.key() + " " + record.value())
                  .containsExactly("home/kitchen 21.5"));
      soon(
          () ->
              assertThat(Asking.sql(nodes.api("n"), "SELECT room, value FROM home"))
                  .isEqualTo("[['kitchen',21.5]]"));
    }
  }

  private static void produce(String topic, List<String> values) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + server.port(),
            "compression.type",
            "zstd",
            "max.request.size",
            16 << 20);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
    }
  }

  @Test
  @Tag("release")
  void compressed_records_that_are_larger_than_the_heap_are_rejected() throws Exception {
    create("large", 1);
    produce("large", Collections.nCopies(40, "x".repeat(4 << 20)));
    produce("large", List.of("fine"));
    Flows.assertThatASmallHeapSurvives(nodes, "type=kafka topic=large url=" + server.url(), 40);
  }

  @Test
  void a_source_misses_nothing_of_a_topic_that_was_created_again() throws Exception {
    create("anew", 1);
    try (Admin admin = Admin.create(client());
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.sources.s. type=kafka url=%s topic=anew to=a timeout=2s",
                    server.url()))) {
      Api api = Api.ready(relais);
      awaitConnected(api, "sources", "s", true);
      MqttSocket reader =
          relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT).subscribe("a", 1);
      admin.deleteTopics(List.of("anew")).all().get();
      soon(() -> assertThat(state(api, "sources", "s").toString()).contains("has no topic"));
      create("anew", 1);
      produce("anew", List.of("first"));
      assertThat(MqttSocket.text(reader.receive())).isEqualTo("first");
    }
  }

  @ParameterizedTest
  @CsvSource({"110000, max.message.bytes", "1500000, socket.request.max.bytes"})
  void one_refused_record_among_a_thousand_blocks_and_repeats_nothing(int bytes, String reason)
      throws Exception {
    create("t" + bytes, 1);

    assertThat(
            Flows.refuseOneOfAThousand(
                "type=kafka format=payload topic=t%d url=%s".formatted(bytes, server.url()),
                "p/good",
                "x".repeat(bytes)))
        .contains(reason);

    awaitRecords(
        "t" + bytes,
        0,
        all ->
            assertThat(all)
                .map(record -> Integer.valueOf(record.value()))
                .isEqualTo(Flows.numbers(999)));
  }

  @Test
  @Tag("release")
  void records_that_are_too_old_for_the_topic_arrive_in_order() throws Exception {
    create("fresh", 1, Map.of("message.timestamp.before.max.ms", "3000"));
    try (var relais =
        EmbeddedRelais.start(
            keys(
                "telemetry.rules.r. filter=a to.0=s telemetry.sinks.s. type=kafka url=%s topic=fresh format=payload batch-time=6s",
                server.url()))) {
      MqttSocket client = relais.clients().connected(MQTT_5);
      Api api = Api.ready(relais);
      client.publish("a", "0", 1);
      Flows.awaitState(api, "sinks", "'written':1,");

      Flows.publish(client, "a", 1, 1, 100);

      awaitRecords(
          "fresh",
          0,
          all ->
              assertThat(all)
                  .map(record -> Integer.valueOf(record.value()))
                  .isEqualTo(Flows.numbers(100)));
    }
  }

  @Test
  void a_source_reads_all_of_a_new_topic_follows_group_offsets_and_counts_deleted_records(
      @TempDir Path data) throws Exception {
    String source = "type=kafka topic=late group=late url=" + server.url();
    var partition = new TopicPartition("late", 0);
    Flows.runSource(data, source, "has no topic");
    create("late", 1);
    produce("late", Collections.nCopies(6, "x"));
    Flows.runSource(data, source, "'received':6,");
    produce("late", Collections.nCopies(4, "x"));
    try (Admin admin = Admin.create(client())) {
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(8))).all().get();
      try (var relais = EmbeddedRelais.start(keys("telemetry.sources.s. to=a %s", source))) {
        Api api = Api.ready(relais);
        Flows.awaitState(api, "sources", "'received':2,'sent':0,'rejected':2,");
        soon(
            () ->
                assertThat(
                        admin
                            .listConsumerGroupOffsets("late")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .map(OffsetAndMetadata::offset)
                    .containsExactly(10L));

        admin
            .alterConsumerGroupOffsets("late", Map.of(partition, new OffsetAndMetadata(9)))
            .all()
            .get();

        Flows.awaitState(api, "sources", "'received':3,");
      }
    }
  }

  @Test
  void a_sink_can_log_in_with_a_token_or_a_properties_file() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("client.properties"),
            """
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=plant password='se"cret';
    """);
    String token =
        Stream.of("{'alg':'none'}", "{'sub':'plant','exp':4000000000}", "")
            .map(
                part ->
                    Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(Api.json(part).getBytes(UTF_8)))
            .collect(Collectors.joining("."));
    FakeHttpServer.Handler tokenEndpoint =
        request ->
            new Response(
                request.header("Authorization").equals("Basic YTpi") ? 200 : 401,
                Api.json("{'access_token':'" + token + "'}"));
    try (var issuer = new FakeHttpServer().on("/", tokenEndpoint);
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.sinks.file. %1$s properties-file=%2$s telemetry.sinks.token. %1$s %3$s password=b telemetry.sinks.wrong. %1$s %3$s password=guessed",
                    "type=kafka url=kafkas://127.0.0.1:%d topic=none ca=%s"
                        .formatted(SECURE_PORT, files.authority()),
                    file,
                    "sasl=oauthbearer username=a token-url=" + issuer.url()))) {
      Api api = Api.ready(relais);

      assertThat(api.post("/api/v1/sinks/file/test", "").body()).contains("Kafka is reachable");
      assertThat(api.post("/api/v1/sinks/token/test", "").body()).contains("Kafka is reachable");
      assertThat(api.post("/api/v1/sinks/wrong/test", "").body()).contains("responded with 401");
    }
  }

  @Test
  @Tag("release")
  void a_source_misses_nothing_of_a_topic_that_was_created_again_while_relais_was_down(
      @TempDir Path data) throws Exception {
    String source = "type=kafka topic=reborn group=reborn url=" + server.url();
    create("reborn", 1);
    produce("reborn", Collections.nCopies(3, "old"));
    Flows.runSource(data, source, "'connected':true");
    try (Admin admin = Admin.create(client())) {
      admin.deleteTopics(List.of("reborn")).all().get();
      soon(
          () ->
              assertThat(
                      admin
                          .listConsumerGroupOffsets("reborn")
                          .partitionsToOffsetAndMetadata()
                          .get())
                  .isEmpty());
    }
    create("reborn", 1);
    produce("reborn", Collections.nCopies(5, "new"));

    Flows.runSource(data, source, "'received':5,");
  }

  @Test
  @Tag("release")
  void a_running_source_starts_again_when_its_offsets_are_deleted() throws Exception {
    create("forgotten", 1);
    try (Admin admin = Admin.create(client());
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.sources.s. type=kafka url=%s topic=forgotten group=forgotten to=a",
                    server.url()))) {
      Api api = Api.ready(relais);
      awaitConnected(api, "sources", "s", true);
      produce("forgotten", List.of("first"));
      soon(
          () ->
              assertThat(
                      admin
                          .listConsumerGroupOffsets("forgotten")
                          .partitionsToOffsetAndMetadata()
                          .get()
                          .values())
                  .map(OffsetAndMetadata::offset)
                  .containsExactly(1L));

      // Kafka does this too when the topic is deleted, which the source may not notice otherwise.
      admin.deleteConsumerGroups(List.of("forgotten")).all().get();

      Flows.awaitState(api, "sources", "'received':2,");
    }
  }
}
