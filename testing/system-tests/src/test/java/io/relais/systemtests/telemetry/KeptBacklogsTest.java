package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.server.store.StoreFiles;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that neither a full backlog nor a change of the configuration deletes messages.
class KeptBacklogsTest {
  private static final String COUNT = "SELECT count(*) FROM plant";

  @AutoClose private final Service service = new Service();

  KeptBacklogsTest() {
    service.status = 503;
  }

  private String[] withSink(String... settings) {
    return Stream.concat(
            Stream.of("telemetry.sinks.web.type=http", "telemetry.sinks.web.url=" + service.url()),
            Stream.of(settings))
        .toArray(String[]::new);
  }

  private static MqttSocket client(EmbeddedRelais relais) {
    return relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
  }

  private static void publish(EmbeddedRelais relais, int from, int below) {
    MqttSocket client = client(relais);
    IntStream.range(from, below).forEach(i -> client.publish("plant/a", "" + i, 1));
  }

  private static void setRule(Api api, String name, String definition) {
    api.put("/api/v1/rules/" + name, Api.json(definition)).is(204);
  }

  private static List<String> paused(Api api) {
    return api.get("/api/v1/backlogs")
        .is(200)
        .get("items")
        .valueStream()
        .map(item -> item.get("kind").asString() + " " + item.get("messages"))
        .toList();
  }

  private static List<Integer> numbers(int below) {
    return IntStream.range(0, below).boxed().toList();
  }

  @Test
  void a_full_backlog_refuses_qos_1_and_still_shows_qos_0_to_subscribers_and_alarms() {
    try (var relais = EmbeddedRelais.start(withSink("limits.store-bytes=1MiB"));
        Api api = Api.ready(relais)) {
      setRule(
          api,
          "plant",
          "{'filter': 'plant/+', 'to': ['web'], 'alarms': [{'name': 'hot', 'field': 'value', 'above': 1000}]}");
      MqttSocket client = client(relais);
      int accepted = 0;
      while (accepted < 200
          && client
                  .sendPublish(
                      "plant/a", "{\"value\": " + accepted + " ".repeat(10_000) + "}", 1, 1)
                  .expect(Packet.Puback.class)
                  .reason()
              != ReasonCode.QUOTA_EXCEEDED) {
        accepted++;
      }
      MqttSocket subscriber = client(relais).subscribe("plant/a", 0);

      client.publish("plant/a", "2000", 0).publish("other", "x", 1);

      assertThat(accepted).isBetween(75, 90);
      assertThat(MqttSocket.text(subscriber.receive())).isEqualTo("2000");
      soon(
          () ->
              assertThat(String.join(",", alarms(api)))
                  .contains("backlog-high plant", "value-out-of-range plant/hot"));
      service.status = 204;
      soon(
          () ->
              assertThat(api.get("/api/v1/rules").content().at("/items/0/backlog").asInt())
                  .isZero());
      assertThat(service.values()).isEqualTo(numbers(accepted));
      client.publish("plant/a", "1", 1);
    }
  }

  @Test
  void a_sink_that_is_removed_from_a_rule_keeps_its_messages_and_gets_no_others() {
    try (var relais = EmbeddedRelais.start(withSink());
        Api api = Api.ready(relais)) {
      setRule(api, "plant", "{'filter': 'plant/+', 'to': ['history', 'web']}");
      publish(relais, 0, 20);

      setRule(api, "plant", "{'filter': 'plant/+', 'to': ['history']}");
      publish(relais, 100, 120);
      assertThat(paused(api)).containsExactly("rule 20");
      assertThat(api.get("/api/v1/sinks").content().at("/items/1/backlog").asInt()).isEqualTo(20);
      service.status = 204;
      setRule(api, "plant", "{'filter': 'plant/+', 'to': ['history', 'web']}");
      publish(relais, 20, 30);

      soon(() -> assertThat(service.values()).isEqualTo(numbers(30)));
      assertThat(paused(api)).isEmpty();
    }
  }

  @Test
  void a_removed_rule_leaves_a_backlog_only_for_a_sink_that_fails() {
    try (var relais = EmbeddedRelais.start(withSink());
        Api api = Api.ready(relais)) {
      setRule(
          api,
          "plant",
          "{'filter': 'plant/+', 'to': ['history', 'web'], 'alarms': [{'name': 'a', 'field': 'value', 'above': 99}]}");
      publish(relais, 0, 20);
      api.delete("/api/v1/backlogs/rule/plant").is(404);

      api.delete("/api/v1/rules/plant").is(204);

      soon(() -> assertThat(paused(api)).containsExactly("rule 20"));
      assertThat(api.delete("/api/v1/backlogs/sink/web").is(200).get("messages").asInt())
          .isEqualTo(20);
      soon(() -> assertThat(relais.administration().store().streams().all()).isEmpty());
    }
  }

  @Test
  @Tag("faults")
  void a_start_without_the_configuration_pauses_everything_until_it_returns(@TempDir Path data) {
    try (var far = EmbeddedRelais.start()) {
      String[] bare = {"store=disk", "data=" + data};
      String[] site =
          withSink(
              bare[0],
              bare[1],
              "telemetry.rules.plant.filter=plant/+",
              "telemetry.rules.plant.to=web",
              "streams.log.filter=plant/#",
              "queues.jobs.filter=plant/#",
              "bridges.up.topics.0.filter=plant/#",
              "bridges.up.url=mqtt://127.0.0.1:1");
      try (var relais = EmbeddedRelais.start(site)) {
        publish(relais, 0, 20);

        relais.restart(bare);
        publish(relais, 100, 120);
        Api api = Api.ready(relais);
        assertThat(paused(api)).containsExactly("bridge 20", "queue 20", "rule 20", "stream 20");
        soon(
            () ->
                assertThat(alarms(api))
                    .contains(
                        "backlog-paused bridge up",
                        "backlog-paused queue jobs",
                        "backlog-paused rule plant",
                        "backlog-paused stream log"));
        service.status = 204;
        MqttSocket remote = client(far).subscribe("plant/#", 1);
        site[site.length - 1] = "bridges.up.url=mqtt://127.0.0.1:" + far.tcp().getPort();
        relais.restart(site);
        publish(relais, 20, 30);

        for (MqttSocket reader :
            List.of(
                remote,
                client(relais).subscribe("$replay/0/plant/#", 1),
                client(relais).subscribe("$queue/jobs/plant/#", 1))) {
          assertThat(
                  numbers(30).stream().map(_ -> Integer.valueOf(MqttSocket.text(reader.receive()))))
              .isEqualTo(numbers(30));
        }
        soon(() -> assertThat(service.values()).isEqualTo(numbers(30)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("faults")
  void an_export_and_a_backup_keep_every_kind_of_paused_backlog(
      boolean isExport, @TempDir Path folder) throws IOException {
    Path original = folder.resolve("original");
    Path copy = folder.resolve("copy");
    Path file = folder.resolve("file");
    try (var hook = new Service()) {
      hook.status = 503;
      String[] site =
          withSink(
              "telemetry.rules.plant.filter=plant/+",
              "telemetry.rules.plant.to=history, web",
              "streams.log.filter=plant/#",
              "queues.jobs.filter=plant/#",
              "bridges.up.topics.0.filter=plant/#",
              "bridges.up.url=mqtt://127.0.0.1:" + ServerProcess.freePort(),
              "webhooks.0.name=office",
              "webhooks.0.url=" + hook.url(),
              "webhooks.0.events=message.published",
              "webhooks.0.topics=plant/#",
              "store=disk",
              "data=" + original);
      try (var relais = EmbeddedRelais.start(site)) {
        publish(relais, 0, 20);
        soon(() -> assertThat(sql(Api.ready(relais), COUNT)).isEqualTo("[[20]]"));
        relais.restart("store=disk", "data=" + original);
        try (Api api = Api.ready(relais);
            ApiClient client =
                new ApiClient(URI.create("http://127.0.0.1:" + relais.api().getPort()))
                    .withToken(Objects.requireNonNull(api.token()))) {
          client.download("/api/v1/store/backup", file);
        }
      }
      if (isExport) {
        try (var to = Files.newBufferedWriter(file)) {
          StoreFiles.export(original, to, "test");
        }
        try (var lines = Files.newBufferedReader(file)) {
          StoreFiles.importLines(copy, lines, "export");
        }
      } else {
        StoreFiles.restore(file, copy);
      }

      try (var relais = EmbeddedRelais.start("store=disk", "data=" + copy)) {
        publish(relais, 100, 120);
        assertThat(paused(Api.ready(relais)))
            .contains("bridge 20", "queue 20", "rule 20", "stream 20", "webhook 20");
        service.status = 204;
        hook.status = 204;
        site[site.length - 1] = "data=" + copy;
        relais.restart(site);
        publish(relais, 20, 30);

        soon(() -> assertThat(service.values()).isEqualTo(numbers(30)));
        soon(() -> assertThat(String.join("", hook.bodies).split("payload", -1)).hasSize(31));
        soon(
            () ->
                assertThat(sql(Api.ready(relais), COUNT + " WHERE value >= 20"))
                    .isEqualTo("[[10]]"));
      }
    }
  }
}
