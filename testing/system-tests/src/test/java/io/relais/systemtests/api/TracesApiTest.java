package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests traces, which record what clients do.
class TracesApiTest {
  private static final String TRACES = "/api/v1/traces";

  /// Connecting includes a password check, which is slow on a busy machine.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path folder;

  private EmbeddedRelais start() {
    return EmbeddedRelais.start("store=disk", "data=" + folder.resolve("data"));
  }

  private Path file(String name) {
    return folder.resolve("data/traces/" + name + ".jsonl");
  }

  private static List<String> texts(Api api, String name) {
    List<String> texts = new ArrayList<>();
    api.get(TRACES + "/" + name + "/download")
        .is(200)
        .body()
        .lines()
        .forEach(line -> texts.add(Json.MAPPER.readTree(line).get("text").stringValue()));
    return texts;
  }

  private static void await(Api api, String name, String text) {
    Awaitility.await()
        .untilAsserted(
            () -> assertThat(texts(api, name)).anyMatch(entry -> entry.startsWith(text)));
  }

  @Test
  void a_trace_whose_name_contains_the_file_suffix_keeps_its_recording() throws IOException {
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais)) {
      api.post(TRACES, json("{'name': 'a.jsonl', 'clientId': 'a'}")).is(201);
      Path orphan = Files.writeString(file("orphan"), "");

      api.post(TRACES, json("{'name': 'b', 'clientId': 'b'}")).is(201);
      Awaitility.await().atMost(TIMEOUT).until(() -> Files.notExists(orphan));
      // this request blocks until the cleanup of orphaned trace files has finished
      api.get(TRACES).is(200);

      assertThat(file("a.jsonl")).exists();
    }
  }

  @Test
  void a_client_can_be_traced_by_client_id_user_name_or_address() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
      MqttSocket client = clients.open(MQTT_5).timeout(TIMEOUT);
      client.connect("press-7", options -> options.username("ann").password("anns password"));

      List.of("'clientId': 'press-7'", "'username': 'ann'", "'address': '127.0.0.0/8'")
          .forEach(
              subject -> {
                String name = subject.substring(1, subject.indexOf("':"));
                api.post(
                        TRACES,
                        json("{'name': '%s', %s, 'payloadBytes': 3}".formatted(name, subject)))
                    .is(201);
              });
      client.publish("a", "hello", 1);
      client.disconnect();
      clients
          .open(MQTT_5)
          .timeout(TIMEOUT)
          .connect("press-7", options -> options.username("ann").password("anns password"));

      for (String name : List.of("clientId", "username", "address")) {
        await(api, name, "CONNACK");
        assertThat(texts(api, name))
            .anyMatch(text -> text.startsWith("PUBLISH q1"))
            .anyMatch(text -> text.startsWith("PUBACK"))
            .anyMatch(text -> text.startsWith("CONNECT v5.0 id=press-7"));
        String lines = api.get(TRACES + "/" + name + "/download").body();
        assertThat(lines).contains("\"hel\"").doesNotContain("anns password");
      }
      assertThat(api.get(TRACES + "/address/download?format=text").body())
          .contains("> PUBLISH q1")
          .contains("< PUBACK");
    }
  }

  @Test
  void a_topic_trace_records_the_delivery_of_matching_messages() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      MqttSocket subscriber = clients.open(MQTT_5);
      subscriber.connect("display");
      subscriber.subscribe("plant/+", 1);

      api.post(TRACES, json("{'name': 't', 'topic': 'plant/#'}")).is(201);
      MqttSocket publisher = clients.connected(MQTT_5);
      publisher.publish("plant/1", "x", 1);
      publisher.publish("office", "x", 1);
      subscriber.receive();

      await(api, "t", "deliver sent");
      assertThat(texts(api, "t"))
          .anyMatch(text -> text.equals("PUBLISH q1 plant/1 (1 bytes)"))
          .anyMatch(
              text ->
                  text.equals(
                      "deliver sent: sent to 'display', subscription 'plant/+', with QoS 1"))
          .anyMatch(text -> text.equals("acknowledge acknowledged: 0x00 success"))
          .noneMatch(text -> text.contains("office"));
    }
  }

  @Test
  void a_trace_file_is_private_survives_a_restart_as_finished_and_can_be_removed()
      throws Exception {
    String token;
    try (EmbeddedRelais relais = start();
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      token = String.valueOf(api.token());
      api.post(TRACES, json("{'name': 'long', 'clientId': 'press-7'}")).is(201);
      clients.open(MQTT_5).connect("press-7");
      await(api, "long", "CONNACK");
      assertThat(api.get(TRACES + "/long").text("state")).isEqualTo("running");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("long"))))
          .isEqualTo("rw-------");
    }
    Files.writeString(file("stray"), "");

    try (EmbeddedRelais relais = start();
        Api first = new Api(relais.api());
        Api api = first.as(token)) {
      Api.Answer trace = api.get(TRACES + "/long").is(200);
      assertThat(trace.text("state")).isEqualTo("finished");
      assertThat(trace.text("endedBy")).isEqualTo("node");
      assertThat(trace.get("entries").intValue()).isGreaterThanOrEqualTo(2);
      assertThat(texts(api, "long")).anyMatch(text -> text.startsWith("CONNACK"));
      assertThat(file("stray")).doesNotExist();
      api.delete(TRACES + "/long").is(204);
      assertThat(file("long")).doesNotExist();
      api.get(TRACES + "/long").is(404);
      assertThat(api.get("/api/v1/audit").body())
          .contains("POST /api/v1/traces")
          .contains("GET /api/v1/traces/long/download")
          .contains("DELETE /api/v1/traces/long");
    }
  }

  @Test
  void a_trace_ends_at_its_time_limit_or_size_limit() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      api.post(TRACES, json("{'name': 'small', 'clientId': 'c', 'maxBytes': 1024}")).is(201);
      api.post(TRACES, json("{'name': 'short', 'clientId': 'c', 'seconds': 1}")).is(201);

      MqttSocket client = clients.open(MQTT_5);
      client.connect("c");
      for (int i = 0; i < 20; i++) {
        client.publish("t", "x", 1);
      }

      Awaitility.await()
          .untilAsserted(
              () -> {
                assertThat(api.get(TRACES + "/small").get("endedBy").asString()).isEqualTo("size");
                assertThat(api.get(TRACES + "/short").get("endedBy").asString()).isEqualTo("time");
              });
      assertThat(api.get(TRACES + "/small").get("bytes").intValue()).isBetween(500, 1_024);
      assertThat(api.get(TRACES).get("items")).hasSize(2);
    }
  }

  @Test
  void a_stopped_trace_keeps_its_entries() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      api.post(TRACES, json("{'name': 'one', 'clientId': 'c'}")).is(201);
      MqttSocket client = clients.open(MQTT_5);
      client.connect("c");
      client.publish("t", "x", 1);
      await(api, "one", "PUBLISH");

      Api.Answer stopped = api.post(TRACES + "/one/stop", "").is(200);
      client.publish("t/later", "x", 1);

      assertThat(stopped.text("state")).isEqualTo("finished");
      assertThat(stopped.text("endedBy")).isEqualTo("stopped");
      assertThat(stopped.get("entries").intValue()).isPositive();
      assertThat(texts(api, "one"))
          .anyMatch(text -> text.startsWith("PUBLISH"))
          .noneMatch(text -> text.contains("t/later"));
      assertThat(api.post(TRACES + "/one/stop", "").is(200).body()).isEqualTo(stopped.body());
      api.post(TRACES + "/two/stop", "").is(404);
      api.post(TRACES, json("{'name': 'one', 'clientId': 'c'}")).is(409);
    }
  }

  @Test
  void running_traces_are_limited_and_names_are_unique() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      for (int i = 0; i < 5; i++) {
        api.post(TRACES, json("{'name': 't" + i + "', 'clientId': 'c'}")).is(201);
      }

      assertThat(api.post(TRACES, json("{'name': 't5', 'clientId': 'c'}")).is(409).body())
          .contains("5 traces are running");
      api.delete(TRACES + "/t0").is(204);
      assertThat(api.post(TRACES, json("{'name': 't1', 'clientId': 'c'}")).is(409).body())
          .contains("already");
      api.post(TRACES, json("{'name': 't5', 'clientId': 'c'}")).is(201);
    }
  }

  /// On a case-insensitive file system, the file `One.jsonl` of a trace named `One` also occupies
  /// the path `one.jsonl`. The test simulates this with a directory at that path, because the node
  /// would delete an unknown regular file.
  @Test
  void a_name_whose_file_belongs_to_another_trace_is_a_conflict() throws IOException {
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais)) {
      Files.createDirectories(file("one").resolve("content"));

      assertThat(api.post(TRACES, json("{'name': 'one', 'clientId': 'c'}")).is(409).body())
          .contains("differs only in case");
      assertThat(file("one")).exists();
    }
  }

  @Test
  void an_invalid_trace_is_rejected_and_the_error_names_the_field() {
    Map<String, String> invalidBodies =
        Map.of(
            "{'clientId': 'c'}", "name",
            "{'name': '../x', 'clientId': 'c'}", "name",
            "{'name': 't'}", "clientId",
            "{'name': 't', 'clientId': 'c', 'topic': 'a'}", "clientId",
            "{'name': 't', 'topic': 'a/#/b'}", "topic",
            "{'name': 't', 'address': 'here'}", "address",
            "{'name': 't', 'clientId': 'c', 'seconds': 0}", "seconds",
            "{'name': 't', 'clientId': 'c', 'maxBytes': 10}", "maxBytes",
            "{'name': 't', 'clientId': 'c', 'payloadBytes': -1}", "payloadBytes",
            "{'name': 't', 'clientId': 'c', 'payloads': true}", "payloads");
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      invalidBodies.forEach((body, field) -> api.post(TRACES, json(body)).isWrongAt(field));

      assertThat(api.get(TRACES).get("items")).isEmpty();
      api.get(TRACES + "/none").is(404);
    }
  }
}
