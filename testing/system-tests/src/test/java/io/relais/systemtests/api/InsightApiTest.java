package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.EachVersion;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Tests how the API shows slow subscribers, topic metrics, subscription filters, sessions and
/// pending messages.
class InsightApiTest {
  private static final String SLOW = "/api/v1/slow-subscribers";
  private static final String COUNTS = "/api/v1/topic-metrics";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "metrics.slow-subscribers.threshold=30ms", "metrics.slow-subscribers.count=3");

  private final Clients clients = relais.clients();
  private Api api = Api.ready(relais);

  private void restart(String... settings) {
    relais.restart(settings);
    api = Api.ready(relais);
  }

  private List<JsonNode> items(String path) {
    List<JsonNode> found = new ArrayList<>();
    api.get(path).is(200).get("items").forEach(found::add);
    return found;
  }

  private MqttSocket subscriber(ProtocolVersion version, String id, boolean persistent) {
    MqttSocket client = clients.open(version);
    client.connect(id, options -> persistent ? options.persistent() : options);
    return client.subscribe("plant/#", 1);
  }

  // ---- slow subscribers

  private static boolean isListed(List<JsonNode> items, String clientId) {
    return items.stream().anyMatch(item -> item.get("clientId").stringValue().equals(clientId));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_subscriber_that_is_slow_to_acknowledge_is_listed(boolean persistent) {
    MqttSocket slow = subscriber(MQTT_5, "slow", persistent);
    MqttSocket quick = subscriber(MQTT_3_1_1, "quick", persistent);
    MqttSocket publisher = clients.connected(MQTT_5);
    publisher.publish("plant/1", "x", 1);
    int first = slow.expectPublish().packetId();
    quick.receive();

    await()
        .atMost(TIMEOUT)
        .until(
            // Keep publishing, because each new message lets the broker notice that the first
            // message is still unacknowledged.
            () -> {
              publisher.publish("plant/2", "y", 1);
              quick.receive();
              return isListed(items(SLOW), "slow");
            });

    JsonNode entry =
        items(SLOW).stream()
            .filter(item -> item.get("clientId").stringValue().equals("slow"))
            .findFirst()
            .orElseThrow();
    assertThat(entry.get("latencyMillis").longValue()).isGreaterThanOrEqualTo(30);
    assertThat(entry.get("topic").stringValue()).isEqualTo("plant/1");
    assertThat(entry.get("inFlightMessages").intValue()).isGreaterThan(1);
    api.delete(SLOW).is(204);
    assertThat(items(SLOW)).isEmpty();
    slow.sendPuback(first);
    await().atMost(TIMEOUT).until(() -> isListed(items(SLOW), "slow"));
    assertThat(items(SLOW).getFirst().get("times").longValue()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void subscribers_are_ranked_by_queue_growth(boolean persistent) {
    List<String> ids = List.of("a", "b", "c", "d");
    for (String id : ids) {
      MqttSocket client = clients.open(MQTT_5);
      client.connect(
          id,
          options ->
              (persistent ? options.persistent() : options).property(Property.RECEIVE_MAXIMUM, 1));
      client.subscribe("to/" + id + "/#", 1);
    }
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int i = 0; i < ids.size(); i++) {
      for (int n = 0; n < 2 + i; n++) {
        publisher.publish("to/" + ids.get(i) + "/x", "y", 1);
      }
    }

    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                items(SLOW + "?by=growth").stream()
                    .mapToLong(item -> item.get("queuedMessages").longValue())
                    .boxed()
                    .toList()
                    .equals(List.of(4L, 3L, 2L)));

    JsonNode worst = items(SLOW + "?by=growth").getFirst();
    assertThat(worst.get("clientId").stringValue()).isEqualTo("d");
    assertThat(worst.get("queueGrowth").longValue()).isEqualTo(4);
    assertThat(items(SLOW + "?by=growth&limit=1")).hasSize(1);
    api.get(SLOW + "?by=name").isWrongAt("by");
  }

  @Test
  void messages_dropped_from_a_full_queue_do_not_count_as_queued() {
    restart(
        "metrics.slow-subscribers.threshold=30ms",
        "limits.queue-messages=20",
        "limits.queue-full=drop-oldest");
    MqttSocket slow = clients.open(MQTT_5);
    slow.connect("slow", options -> options.persistent().property(Property.RECEIVE_MAXIMUM, 5));
    slow.subscribe("plant/#", 1);
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int i = 0; i < 100; i++) {
      publisher.publish("plant/1", "x", 1);
    }

    await().atMost(TIMEOUT).until(() -> isListed(items(SLOW + "?by=growth"), "slow"));

    JsonNode entry = items(SLOW + "?by=growth").getFirst();
    assertThat(entry.get("queuedMessages").longValue()).isEqualTo(15);
    assertThat(entry.get("queueGrowth").longValue()).isEqualTo(15);
    assertThat(entry.get("inFlightMessages").intValue()).isEqualTo(5);
    assertThat(entry.get("queuedMessages"))
        .isEqualTo(api.get("/api/v1/clients/slow").is(200).get("queuedMessages"));
  }

  @Test
  void no_slow_subscribers_are_listed_if_the_threshold_is_zero() {
    restart("metrics.slow-subscribers.threshold=0s");
    MqttSocket slow = subscriber(MQTT_5, "slow", false);
    MqttSocket publisher = clients.connected(MQTT_5);
    publisher.publish("plant/1", "x", 1);
    int id = slow.expectPublish().packetId();
    slow.sendPuback(id).sendPing();
    slow.expect(Packet.Pingresp.class);

    assertThat(items(SLOW)).isEmpty();
    assertThat(items(SLOW + "?by=growth")).isEmpty();
  }

  // ---- topic metrics

  private JsonNode counts(String filter) {
    return items(COUNTS).stream()
        .filter(item -> item.get("filter").stringValue().equals(filter))
        .findFirst()
        .orElseThrow();
  }

  private static List<Long> numbers(JsonNode list) {
    List<Long> found = new ArrayList<>();
    list.forEach(number -> found.add(number.longValue()));
    return found;
  }

  @EachVersion
  void messages_are_counted_in_and_out_by_qos_on_all_loops(ProtocolVersion version) {
    api.post(COUNTS, json("{'filter': 'plant/+'}")).is(201);
    api.post(COUNTS, json("{'filter': 'plant/1'}")).is(201);
    List<MqttSocket> subscribers = new ArrayList<>();
    for (int i = 0; i < 4; i++) { // enough subscribers to use both event loops
      subscribers.add(clients.connected(version).subscribe("plant/#", 2));
    }
    MqttSocket publisher = clients.connected(version);

    publisher.publish("plant/1", "abc", 0);
    publisher.publish("plant/1", "abc", 1);
    publisher.publish("plant/2", "abc", 2);
    publisher.publish("plant/2/3", "abc", 1);
    for (MqttSocket subscriber : subscribers) {
      for (int i = 0; i < 4; i++) {
        subscriber.receive();
      }
    }

    JsonNode all = counts("plant/+");
    assertThat(numbers(all.get("in"))).containsExactly(1L, 1L, 1L);
    assertThat(numbers(all.get("out"))).containsExactly(4L, 4L, 4L);
    assertThat(all.get("bytesIn").longValue()).isEqualTo(9);
    assertThat(all.get("bytesOut").longValue()).isEqualTo(36);
    assertThat(all.get("messagesDropped").longValue()).isZero();
    JsonNode singleTopic = counts("plant/1");
    assertThat(numbers(singleTopic.get("in"))).containsExactly(1L, 1L, 0L);
    assertThat(singleTopic.get("messagesOut").longValue()).isEqualTo(8);
    await()
        .atMost(TIMEOUT)
        .until(() -> counts("plant/+").get("messagesInPerSecond").doubleValue() > 0);
    api.delete(COUNTS + "/plant%2F1").is(204);
    api.delete(COUNTS + "/plant%2F1").is(404);
    publisher.publish("plant/1", "abc", 0);
    publisher.publish("plant/1", "abc", 1);
    assertThat(counts("plant/+").get("messagesIn").longValue()).isEqualTo(5);
    assertThat(items(COUNTS)).hasSize(1);
  }

  @Test
  void queued_messages_are_counted_when_sent_and_drops_are_counted_too() {
    api.post(COUNTS, json("{'filter': 'plant/1'}")).is(201);
    MqttSocket offline = subscriber(MQTT_5, "away", true);
    offline.disconnect();
    MqttSocket publisher = clients.connected(MQTT_5);
    publisher.publish("plant/1", "kept", 1);
    long before = counts("plant/1").get("messagesOut").longValue();
    MqttSocket reconnected = clients.open(MQTT_5);
    reconnected.connect("away", Connecting::persistent);
    reconnected.receive();
    MqttSocket small = clients.open(MQTT_5);
    small.connect("small", options -> options.property(Property.MAXIMUM_PACKET_SIZE, 20L));
    small.subscribe("plant/#", 0);

    publisher.publish("plant/1", "more than fits into so little", 0);

    reconnected.receive();
    await().atMost(TIMEOUT).until(() -> counts("plant/1").get("messagesDropped").longValue() == 1);
    assertThat(before).isZero();
    assertThat(numbers(counts("plant/1").get("out"))).containsExactly(1L, 1L, 0L);
  }

  @Test
  void topic_metric_filters_are_validated_and_survive_a_restart(@TempDir Path data) {
    String[] onDisk = {"store=disk", "data=" + data};
    restart(onDisk);
    api.post(COUNTS, json("{'filter': 'b/#'}")).is(201);
    api.post(COUNTS, json("{'filter': 'a'}")).is(201);
    api.post(COUNTS, json("{'filter': 'a'}")).is(409);
    api.post(COUNTS, json("{'filter': 'a/#/b'}")).isWrongAt("filter");
    api.post(COUNTS, json("{'filter': '$share/g/a'}")).isWrongAt("filter");
    api.post(COUNTS, json("{}")).isWrongAt("filter");
    String token = String.valueOf(api.token());

    relais.restart(onDisk);
    api = new Api(relais.api()).as(token);

    clients.connected(MQTT_5).publish("b/c", "x", 1);
    assertThat(items(COUNTS)).hasSize(2);
    assertThat(counts("b/#").get("messagesIn").longValue()).isEqualTo(1);
    assertThat(counts("a").get("messagesIn").longValue()).isZero();
    assertThat(items("/api/v1/audit"))
        .extracting(entry -> entry.get("action").stringValue())
        .contains("POST /api/v1/topic-metrics");
  }

  // ---- filters, sessions, pending messages

  private static String describe(JsonNode topic) {
    return topic.get("filter").stringValue()
        + " "
        + topic.get("subscribers").intValue()
        + " "
        + topic.get("kept").intValue();
  }

  @Test
  void filters_are_listed_with_their_online_and_offline_subscribers() {
    subscriber(MQTT_5, "away", true).disconnect();
    subscriber(MQTT_5, "kept", true);
    for (int i = 0; i < 3; i++) {
      clients.connected(MQTT_5).subscribe("plant/#", 0).subscribe("$share/g/plant/+", 1);
    }
    clients.connected(MQTT_5).subscribe("other", 0).subscribe("$exclusive/mine", 1);

    List<String> seen = new ArrayList<>();
    String cursor = "";
    for (int pages = 0; pages < 10; pages++) {
      Api.Answer page = api.get("/api/v1/topics?limit=2" + cursor).is(200);
      page.get("items").forEach(item -> seen.add(describe(item)));
      if (page.get("next").isNull()) {
        break;
      }
      cursor = "&cursor=" + page.text("next");
    }

    assertThat(seen)
        .containsExactly("$share/g/plant/+ 3 0", "mine 1 0", "other 1 0", "plant/# 5 2");
    assertThat(items("/api/v1/topics?topic=plant/x"))
        .extracting(InsightApiTest::describe)
        .containsExactly("$share/g/plant/+ 3 0", "plant/# 5 2");
    assertThat(items("/api/v1/topics?filter=the")).hasSize(1);
    api.get("/api/v1/topics?topic=a/%2B").isWrongAt("topic");
  }

  @Test
  void persistent_sessions_can_be_filtered_by_connection_state() {
    subscriber(MQTT_5, "away-1", true).disconnect();
    subscriber(MQTT_5, "away-2", true).disconnect();
    subscriber(MQTT_5, "here", true);
    subscriber(MQTT_5, "transient", false);
    clients.connected(MQTT_5).publish("plant/1", "waits", 1);

    List<JsonNode> offline = items("/api/v1/sessions?connected=false");

    assertThat(offline)
        .extracting(session -> session.get("clientId").stringValue())
        .containsExactly("away-1", "away-2");
    assertThat(offline.getFirst().get("queuedMessages").intValue()).isEqualTo(1);
    assertThat(offline.getFirst().get("subscriptions").intValue()).isEqualTo(1);
    assertThat(items("/api/v1/sessions?connected=true"))
        .extracting(session -> session.get("clientId").stringValue())
        .containsExactly("here");
    assertThat(items("/api/v1/sessions")).hasSize(3);
    assertThat(items("/api/v1/sessions?filter=WAY-2")).hasSize(1);
    assertThat(api.get("/api/v1/sessions?limit=1").get("next").isNull()).isFalse();
    api.get("/api/v1/sessions?connected=maybe").isWrongAt("connected");
  }

  @Test
  void delayed_messages_can_be_listed_and_cancelled() {
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int i = 0; i < 3; i++) {
      publisher.publish("$delayed/600/plant/" + i, "later " + i, 1);
    }

    Api.Answer page = api.get("/api/v1/delayed?limit=2").is(200);

    JsonNode first = page.get("items").get(0);
    assertThat(first.get("topic").stringValue()).isEqualTo("plant/0");
    assertThat(first.get("payload").stringValue()).isEqualTo("later 0");
    assertThat(Instant.parse(first.get("dueAt").stringValue()))
        .isBetween(Instant.now().plusSeconds(500), Instant.now().plusSeconds(700));
    assertThat(items("/api/v1/delayed?cursor=" + page.text("next")))
        .singleElement()
        .satisfies(message -> assertThat(message.get("topic").stringValue()).isEqualTo("plant/2"));
    String messagePath = "/api/v1/delayed/" + first.get("id").stringValue();
    api.delete(messagePath).is(204);
    api.delete(messagePath).is(404);
    api.delete("/api/v1/delayed/x").is(404);
    assertThat(items("/api/v1/delayed")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void in_flight_messages_are_listed_with_their_state(boolean persistent) {
    MqttSocket client = clients.open(MQTT_5);
    client.connect("c/1", options -> persistent ? options.persistent() : options);
    client.subscribe("plant/#", 2);
    MqttSocket publisher = clients.connected(MQTT_5);
    publisher.publish("plant/1", "x", 1);
    publisher.publish("plant/2", "x", 2);
    int first = client.expectPublish().packetId();
    int second = client.expectPublish().packetId();
    client.sendPubrec(second);
    client.expectAck(PacketType.PUBREL, second);
    String path = "/api/v1/clients/c%2F1/in-flight";

    List<JsonNode> both = items(path);

    assertThat(both)
        .extracting(message -> message.get("state").stringValue())
        .containsExactly("sent", "released");
    assertThat(both)
        .extracting(message -> message.get("packetId").intValue())
        .containsExactly(first, second);
    assertThat(both.getFirst().get("qos").intValue()).isEqualTo(1);
    assertThat(both.getFirst().get("topic").stringValue()).isEqualTo("plant/1");
    Api.Answer page = api.get(path + "?limit=1").is(200);
    assertThat(items(path + "?cursor=" + page.text("next"))).hasSize(1);
    client.sendPuback(first).sendPubcomp(second).sendPing();
    client.expect(Packet.Pingresp.class);
    assertThat(items(path)).isEmpty();
    api.get("/api/v1/clients/nobody/in-flight").is(404);
  }
}
