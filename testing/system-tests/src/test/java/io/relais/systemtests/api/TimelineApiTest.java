package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Tests how the API shows a client's timeline, which lists the packets that the client has
/// recently sent and received.
class TimelineApiTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);
  private final HttpClient http = HttpClient.newHttpClient();

  @AfterEach
  void close() {
    http.shutdownNow();
  }

  private List<String> timeline(String clientId) {
    List<String> entries = new ArrayList<>();
    for (JsonNode entry : api.get("/api/v1/clients/" + clientId + "/timeline").get("items")) {
      entries.add(describe(entry));
    }
    return entries;
  }

  private static String describe(JsonNode entry) {
    return entry.get("direction").stringValue() + " " + entry.get("text").stringValue();
  }

  /// Opens a client's live timeline, a stream of the packets that it sends and receives. Returns
  /// once the broker has started to trace the client.
  private Iterator<String> follow(String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + relais.api().getPort() + path))
            .header("Authorization", "Bearer " + Objects.requireNonNull(api.token()))
            .build();
    Stream<String> lines = http.send(request, BodyHandlers.ofLines()).body();
    return lines
        .filter(line -> line.startsWith("data: "))
        .map(line -> line.substring("data: ".length()))
        .iterator();
  }

  @Test
  void connect_and_disconnect_are_recorded_without_an_active_trace() {
    MqttSocket client = clients.open(MQTT_5);
    client.connect("press-7", options -> options.username("ann").password("a secret"));
    client.subscribe("plant/#", 1).publish("office", "x", 1);
    client.disconnect();

    Awaitility.await()
        .untilAsserted(
            () -> assertThat(timeline("press-7")).last().asString().startsWith("note ended: "));
    List<String> timeline = timeline("press-7");
    assertThat(timeline)
        .extracting(entry -> entry.split(" ", -1)[0] + " " + entry.split(" ", -1)[1])
        .containsExactly(
            "in CONNECT",
            "out CONNACK",
            "in SUBSCRIBE",
            "out SUBACK",
            "in DISCONNECT",
            "note ended:");
    assertThat(timeline.getFirst()).contains("username=ann password=...");
    assertThat(timeline.get(2)).contains("plant/# q1");
    assertThat(timeline).noneMatch(entry -> entry.contains("secret"));
    assertThat(timeline("nobody")).isEmpty();
  }

  @Test
  void the_refusal_reason_is_recorded_even_if_the_mqtt_version_cannot_send_it() {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    MqttSocket client = clients.open(MQTT_3_1_1).timeout(Duration.ofSeconds(30));

    client.sendConnect("press-7", options -> options.username("bob").password("bobs password"));
    client.expect(Packet.Connack.class);

    assertThat(timeline("press-7"))
        .anyMatch(entry -> entry.equals("out CONNACK 0x04"))
        .anyMatch(entry -> entry.startsWith("note refused: "))
        .noneMatch(entry -> entry.contains("bobs password"));
  }

  @Test
  void pages_of_a_timeline_give_each_entry_once_in_order() {
    MqttSocket client = clients.open(MQTT_5);
    client.connect("press-7");
    for (int i = 0; i < 5; i++) {
      client.subscribe("t/" + i, 0);
    }

    List<String> seen = new ArrayList<>();
    String cursor = "";
    for (int pages = 0; pages < 10; pages++) {
      Api.Answer page = api.get("/api/v1/clients/press-7/timeline?limit=5" + cursor).is(200);
      page.get("items").forEach(entry -> seen.add(describe(entry)));
      if (page.get("next").isNull()) {
        break;
      }
      cursor = "&cursor=" + page.text("next");
    }

    assertThat(seen).hasSize(12).isEqualTo(timeline("press-7"));
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void a_live_timeline_can_start_before_connect_and_has_payloads_on_request() throws Exception {
    Iterator<String> live = follow("/api/v1/clients/press-7/timeline/live?payloadBytes=4");
    Iterator<String> withoutPayloads = follow("/api/v1/clients/press-7/timeline/live");

    MqttSocket client = clients.open(MQTT_5);
    client.connect("press-7");
    client.subscribe("echo", 1).publish("echo", "hello", 1);
    client.expectPublish();
    client.disconnect();

    List<JsonNode> seen = new ArrayList<>();
    while (seen.isEmpty() || !describe(seen.getLast()).startsWith("note ended")) {
      seen.add(Json.MAPPER.readTree(live.next()));
    }
    assertThat(seen)
        .extracting(TimelineApiTest::describe)
        .anyMatch(words -> words.startsWith("in CONNECT v5.0 id=press-7"))
        .anyMatch(
            words -> words.startsWith("in PUBLISH q1 id=") && words.endsWith("echo (5 bytes)"))
        .anyMatch(words -> words.startsWith("out PUBLISH q1 id=1 echo (5 bytes)"))
        .anyMatch(words -> words.startsWith("out PUBACK id="))
        .anyMatch(words -> words.startsWith("in DISCONNECT"));
    JsonNode publish =
        seen.stream()
            .filter(entry -> describe(entry).startsWith("in PUBLISH"))
            .findFirst()
            .orElseThrow();
    assertThat(publish.get("payload").stringValue()).isEqualTo("hell");
    assertThat(publish.get("topic").stringValue()).isEqualTo("echo");
    assertThat(publish.get("bytes").intValue()).isGreaterThan(5);
    for (int i = 0; i < seen.size(); i++) {
      assertThat(Json.MAPPER.readTree(withoutPayloads.next()).get("payload").isNull()).isTrue();
    }
    assertThat(timeline("press-7")).anyMatch(words -> words.startsWith("in PUBLISH"));
  }

  /// The broker writes a large payload to the socket separately, not through the buffer that
  /// collects the other packets. The API's list of the client's packets (its timeline) must still
  /// show the message as one entry.
  @Test
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void a_large_message_is_one_entry_and_later_packets_are_decoded_correctly() throws Exception {
    Iterator<String> live = follow("/api/v1/clients/large/timeline/live");
    MqttSocket client = clients.open(MQTT_5);
    client.connect("large");
    client.subscribe("big", 1);
    String payload = "x".repeat(300_000);

    clients.connected(MQTT_5).publish("big", payload, 1);
    client.receive();
    client.sendPing();

    List<String> seen = new ArrayList<>();
    while (seen.isEmpty() || !seen.getLast().equals("out PINGRESP")) {
      seen.add(describe(Json.MAPPER.readTree(live.next())));
    }
    assertThat(seen).contains("out PUBLISH q1 id=1 big (300000 bytes)").contains("in PINGREQ");
  }

  @Test
  void the_delivery_of_a_message_is_explained_step_by_step() {
    MqttSocket plain = clients.open(MQTT_5);
    plain.connect("plain");
    plain.subscribe("t/#", 0).subscribe("t/+", 1);
    MqttSocket offline = clients.open(MQTT_5);
    offline.connect("away", io.relais.testkit.Connecting::persistent);
    offline.subscribe("t/1", 1).disconnect();
    // The socket closes before the store records the disconnect, so wait for the store.
    Awaitility.await()
        .until(() -> api.get("/api/v1/clients/away").body().contains("\"connected\":false"));
    MqttSocket publisher = clients.open(MQTT_5);
    publisher.connect("press-7");

    publisher.publish("t/1", "x", 1);
    publisher.publish("t/2", "x", 0);
    publisher.publish("nobody", "x", 1);
    plain.receive();

    JsonNode items = api.get("/api/v1/explain/messages?clientId=press-7").get("items");
    assertThat(items).hasSize(3);
    assertThat(items.get(0).get("outcome").stringValue()).isEqualTo("no-subscriber");
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThat(message("t/1").body())
                    .contains("sent to 'plain', subscription 't/#', 't/+', with QoS 1")
                    .contains(
                        "queued for 'away', subscription 't/1', with QoS 1: the client is offline")
                    .contains("there are no rules, so everybody may publish")
                    .contains("0x00 success"));
    assertThat(message("t/1").text("outcome")).isEqualTo("delivered");
    assertThat(api.get("/api/v1/explain/messages?topic=t/%2B").get("items")).hasSize(2);
    assertThat(api.get("/api/v1/explain/messages?clientId=none").get("items")).isEmpty();
    api.get("/api/v1/explain/messages?topic=t%23").isWrongAt("topic");
    api.get("/api/v1/explain/messages/none").is(404);
  }

  @Test
  void delivery_to_persistent_sessions_is_explained_from_the_result_of_the_store() {
    MqttSocket persistent = clients.open(MQTT_5);
    persistent.connect("kept", io.relais.testkit.Connecting::persistent);
    persistent.subscribe("t/queued", 1).subscribe("t/now", 0);
    persistent.suback(Properties.NONE, new Packet.Subscription("t/own", 1, true, false, 0));
    MqttSocket publisher = clients.connected(MQTT_5);

    publisher.publish("t/queued", "x", 1);
    publisher.publish("$delayed/3600/t/later", "x", 1);
    publisher.publish("t/now", "x", 0, true, Properties.NONE);
    persistent.publish("t/own", "x", 1);

    assertThat(List.of(persistent.receive().topic(), persistent.receive().topic()))
        .containsExactly("t/queued", "t/now");
    Awaitility.await()
        .untilAsserted(
            () -> {
              assertThat(message("t/queued").body())
                  .contains(
                      "queued for 'kept', subscription 't/queued', with QoS 1: the client is"
                          + " connected");
              assertThat(message("t/own").body()).contains("does not want its own messages");
              assertThat(message("t/queued").text("outcome")).isEqualTo("queued");
              assertThat(message("t/now").text("outcome")).isEqualTo("queued");
              assertThat(message("$delayed/3600/t/later").text("outcome")).isEqualTo("queued");
              assertThat(message("t/own").text("outcome")).isEqualTo("no-subscriber");
            });
  }

  private Api.Answer message(String topic) {
    JsonNode found = api.get("/api/v1/explain/messages?topic=" + topic).get("items").get(0);
    return api.get("/api/v1/explain/messages/" + found.get("id").stringValue()).is(200);
  }

  @Test
  void the_explanation_names_the_rule_that_refused_a_message() {
    api.put(
            "/api/v1/authorization/rules",
            json("[{'effect': 'allow', 'filter': 'a'}, {'effect': 'deny', 'filter': 'b'}]"))
        .is(204);
    MqttSocket client = clients.connected(MQTT_5);

    client.publish("a", "x", 1);
    client.sendPublish("b", "x", 1, 7);
    client.expect(Packet.Puback.class);
    client.sendPublish("c", "x", 1, 8);
    client.expect(Packet.Puback.class);

    assertThat(message("a").body()).contains("rule 1 of 2 decides: allow all 'a'");
    assertThat(message("b").text("outcome")).isEqualTo("denied");
    assertThat(message("b").body()).contains("rule 2 of 2 decides: deny all 'b'");
    assertThat(message("c").body()).contains("no rule matches");
  }
}
