package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.connectors.Flows.awaitConnected;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.systemtests.connectors.Flows.state;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;

/// Tests the connectors that write to Redis (sinks) and read from it (sources), against a real
/// Redis server.
@Tag("servers")
class RedisTest {
  @TempDir static Path folder;
  private static final int SECURE_PORT = ServerProcess.freePort();
  private static Certificates files;
  private static RealServer server;
  @RegisterExtension final ProcessCluster nodes = new ProcessCluster();

  @BeforeAll
  static void start() throws IOException {
    files = Certificates.make(folder.resolve("tls"));
    server =
        RealServer.redis(
            folder,
            "user plant on >secret ~* +@all",
            "user usual on >secret ~*:good +@all -@dangerous",
            "user blind on >secret ~* +@all -xinfo",
            "bind 127.0.0.1 127.0.0.2",
            "tls-port " + SECURE_PORT,
            "tls-cert-file " + files.certificate(),
            "tls-key-file " + files.key(),
            "tls-auth-clients no");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void a_server_that_stops_reading_makes_the_sink_fail() throws IOException {
    Flows.assertThatAStalledWriteFails("type=redis stream=large", server);
  }

  @Test
  void nothing_is_lost_when_redis_and_relais_are_killed() {
    RoundTrip.assertThatNothingIsLost(
        nodes, server, "type=redis stream=trip username=plant password=secret");
  }

  @Test
  void a_topic_level_names_the_stream_and_a_bad_name_blocks_nothing() {
    try (var redis = new Jedis("127.0.0.1", server.port());
        var relais =
            EmbeddedRelais.start(
                keys(
                    "telemetry.rules.plant. filter=plant/{site} to.0=s telemetry.sinks.s. type=redis url=%s stream=site:{site} format=point batch-time=0s",
                    server.url()))) {
      Api api = Api.ready(relais);
      redis.set("site:taken", "x");
      relais
          .clients()
          .connected(MQTT_5)
          .publish("plant/taken", "1", 1)
          .publish("plant/lyon", "{\"t\":21.5}", 1);
      soon(
          () ->
              assertThat(state(api, "sinks", "s").toString())
                  .contains(Api.json("'written':1,'failed':1")));
      assertThat(redis.xrange("site:lyon", "-", "+").getFirst().getFields().get("payload"))
          .contains(
              Api.json("'measurement':'plant'"),
              Api.json("'tags':{'site':'lyon'},'fields':{'t':21.5}"));
      assertThat(api.post("/api/v1/sinks/s/test", "").body()).contains("Redis is reachable");
    }
  }

  @Test
  void a_source_acknowledges_only_stored_or_permanently_rejected_entries() {
    try (var redis = new Jedis("127.0.0.1", server.port());
        var relais =
            EmbeddedRelais.start(
                keys(
                    "limits.queue-messages=1 limits.queue-full=reject telemetry.sources.s. type=redis url=%s stream=jobs to={device}/set",
                    server.url()))) {
      Api api = Api.ready(relais);
      awaitConnected(api, "sources", "s", true);
      relais
          .clients()
          .connected(MQTT_5, options -> options.id("audit").persistent())
          .subscribe("#", 1)
          .disconnect();
      for (String device : List.of("$delayed/1", "#", "lamp", "fan")) {
        redis.xadd("jobs", StreamEntryID.NEW_ENTRY, Map.of("device", device));
      }
      soon(
          () ->
              assertThat(state(api, "sources", "s").toString())
                  .contains("no room", Api.json("'rejected':2")));
      assertThat(redis.xpending("jobs", "relais-s").getTotal()).isPositive();

      MqttSocket audit =
          relais
              .clients()
              .connected(MQTT_5, options -> options.id("audit").persistent().resuming())
              .timeout(TIMEOUT);
      assertThat(text(audit.receive())).isEqualTo(Api.json("{'device':'lamp'}"));
      assertThat(audit.receive().topic()).isEqualTo("fan/set");
      soon(() -> assertThat(redis.xpending("jobs", "relais-s").getTotal()).isZero());
    }
  }

  @Test
  void a_sink_and_a_source_do_not_pass_a_message_around_forever() {
    try (var relais =
        EmbeddedRelais.start(
            keys(
                "telemetry.rules.all. filter=# to.0=s telemetry.sinks.s. %1$s telemetry.sources.s. %1$s to=back start=earliest",
                "type=redis stream=ring url=" + server.url()))) {
      Api api = Api.ready(relais);
      relais.clients().connected(MQTT_5).publish("a", "1", 1);
      soon(
          () ->
              assertThat(state(api, "sources", "s").toString())
                  .contains("would loop back to that rule forever", Api.json("'received':0")));
    }
  }

  @Test
  void tls_verifies_the_ca_and_the_host_name() {
    Flows.assertThatTlsChecks("type=redis stream=a", "rediss", SECURE_PORT, files);
  }

  @Test
  void entries_that_are_larger_than_the_heap_are_rejected() {
    try (var redis = new Jedis("127.0.0.1", server.port(), 60_000)) {
      for (int i = 0; i < 10; i++) {
        redis.xadd("large", StreamEntryID.NEW_ENTRY, Map.of("payload", "x".repeat(10 << 20)));
      }
      redis.xadd("large", StreamEntryID.NEW_ENTRY, Map.of("payload", "fine"));
      Flows.assertThatASmallHeapSurvives(nodes, "type=redis stream=large url=" + server.url(), 10);
      redis.del("large");
    }
  }

  @Test
  void a_source_misses_nothing_of_a_stream_that_was_created_again() {
    try (var redis = new Jedis("127.0.0.1", server.port());
        var relais =
            EmbeddedRelais.start(
                keys("telemetry.sources.s. type=redis url=%s stream=anew to=a", server.url()))) {
      awaitConnected(Api.ready(relais), "sources", "s", true);
      MqttSocket reader = relais.clients().connected(MQTT_5).timeout(TIMEOUT).subscribe("a", 1);
      redis.del("anew");
      redis.xadd("anew", StreamEntryID.NEW_ENTRY, Map.of("payload", "first"));
      assertThat(text(reader.receive())).isEqualTo("first");
    }
  }

  @Test
  void a_running_source_claims_the_pending_entries_of_a_former_leader() {
    try (var redis = new Jedis("127.0.0.1", server.port());
        var relais =
            EmbeddedRelais.start(
                keys("telemetry.sources.s. type=redis url=%s stream=left to=a", server.url()))) {
      awaitConnected(Api.ready(relais), "sources", "s", true);
      MqttSocket reader = relais.clients().connected(MQTT_5).timeout(TIMEOUT).subscribe("a", 1);
      redis.eval(
          """
          redis.call('XADD', KEYS[1], '*', 'payload', 'orphan')
          redis.call('XREADGROUP', 'GROUP', 'relais-s', 'relais', 'STREAMS', KEYS[1], '>')
          """,
          1,
          "left");
      assertThat(text(reader.receive())).isEqualTo("orphan");
    }
  }

  @ParameterizedTest
  @CsvSource({"p/typo, 1, NOPERM", "p/good, 1500000, proto-max-bulk-len"})
  void one_refused_entry_among_a_thousand_blocks_and_repeats_nothing(
      String topic, int bytes, String reason) {
    try (var redis = new Jedis("127.0.0.1", server.port())) {
      redis.configSet("proto-max-bulk-len", "1mb");
      try {
        assertThat(
                Flows.refuseOneOfAThousand(
                    "type=redis url=%s,127.0.0.2:%d username=usual password=secret format=payload stream=%d:{device}"
                        .formatted(server.url(), server.port(), bytes),
                    topic,
                    "x".repeat(bytes)))
            .contains(reason);
      } finally {
        redis.configSet("proto-max-bulk-len", "512mb");
      }

      assertThat(redis.xrange(bytes + ":good", "-", "+"))
          .map(entry -> Integer.valueOf(entry.getFields().get("payload")))
          .isEqualTo(Flows.numbers(999));
    }
  }

  @Test
  void a_source_counts_trimmed_entries_and_reads_from_a_server_that_is_out_of_memory(
      @TempDir Path data) {
    String source = "type=redis stream=trimmed url=" + server.url();
    Flows.runSource(data, source, "'connected':true");
    try (var redis = new Jedis("127.0.0.1", server.port())) {
      Flows.numbers(100)
          .forEach(i -> redis.xadd("trimmed", StreamEntryID.NEW_ENTRY, Map.of("payload", "" + i)));
      redis.xtrim("trimmed", 70, false);
      redis.configSet("maxmemory", "1");

      try {
        Flows.runSource(data, source, "'received':70,'sent':0,'rejected':30,");
      } finally {
        redis.configSet("maxmemory", "0");
      }
    }
  }

  @Test
  void a_message_loop_through_two_rules_is_broken() {
    try (var relais =
        EmbeddedRelais.start(
            keys(
                """
    telemetry.rules.a. filter=a to.0=a telemetry.sinks.a. %1$s stream=ring-a batch-time=0s
    telemetry.rules.b. filter=b to.0=b telemetry.sinks.b. %1$s stream=ring-b batch-time=0s
    telemetry.sources.r. %1$s stream=ring-a to=b start=earliest
    telemetry.sources.s. %1$s stream=ring-b to=a start=earliest
    """,
                "type=redis url=" + server.url()))) {
      relais.clients().connected(MQTT_5).publish("a", "1", 1);

      Flows.awaitState(Api.ready(relais), "sources", "'received':0,'sent':0,'rejected':1,");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "username=blind password=secret"})
  void a_source_misses_nothing_of_a_stream_that_was_created_again_while_relais_was_down(
      String login, @TempDir Path data) {
    String stream = "reborn" + login.length();
    String source = "type=redis stream=%s url=%s %s".formatted(stream, server.url(), login);
    Flows.runSource(data, source, "'connected':true");
    try (var redis = new Jedis("127.0.0.1", server.port())) {
      redis.del(stream);
      Flows.numbers(200)
          .forEach(i -> redis.xadd(stream, StreamEntryID.NEW_ENTRY, Map.of("payload", "" + i)));
    }

    Flows.runSource(data, source, "'received':200,'sent':0,'rejected':0,");
  }
}
