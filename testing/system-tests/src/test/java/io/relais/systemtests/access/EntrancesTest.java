package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// Tries each way in for messages against each limit on a single message. `EmbeddedEntrancesTest`
/// does the same for the entrances of Java code, `BridgeTest` for bridges, and `TenantQuotaTest`
/// for the quota of a tenant.
class EntrancesTest {
  private static final String LARGEST = "x".repeat(100);

  @RegisterExtension
  private static final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "limits.payload-bytes=100",
          "limits.topic-levels=8",
          "limits.retained-messages=1",
          "mqtt.control-characters=refuse",
          "rewrite.0.source-topic=old/#",
          "rewrite.0.regex=^old/([^/].*)",
          "rewrite.0.destination=in/a/$1");

  private final Api api = Api.ready(relais);
  private Api.@Nullable Answer answer; // to the last request that published a message
  private Packet.@Nullable Connack connack; // to the last client with a will

  enum Entrance {
    PUBLISH,
    DELAYED_PUBLISH,
    REWRITTEN_PUBLISH,
    WILL,
    DELAYED_WILL,
    REWRITTEN_WILL,
    REST,
    DELAYED_REST,
    DATA_RULE,
    DEVICE_COMMAND
  }

  enum Limit {
    PAYLOAD_BYTES("in/a/b", LARGEST + "x"),
    TOPIC_LEVELS("in/a/3/4/5/6/7/8/9", "x"),
    CONTROL_CHARACTERS("in/a/\u0001", "x");

    final String topic;
    final String payload;

    Limit(String topic, String payload) {
      this.topic = topic;
      this.payload = payload;
    }
  }

  static Stream<Arguments> pairs() {
    return Stream.of(Entrance.values())
        .flatMap(entrance -> Stream.of(Limit.values()).map(limit -> Arguments.of(entrance, limit)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void no_entrance_skips_a_limit(Entrance entrance, Limit limit) {
    MqttSocket subscriber = relais.clients().connected(MQTT_5).subscribe("in/#", 1);

    send(entrance, limit.topic, limit.payload, false);
    send(entrance, "in/a/fits", LARGEST, false);

    Packet.Publish first = subscriber.receive();
    assertThat(first.topic() + " " + MqttSocket.text(first)).isEqualTo("in/a/fits " + LARGEST);
    subscriber.expectSilence();
  }

  @ParameterizedTest
  @EnumSource(mode = Mode.MATCH_NONE, names = "REWRITTEN_.*")
  void no_entrance_skips_the_limit_on_retained_messages_or_hides_the_refusal(Entrance entrance) {
    post(Map.of("topic", "first", "payload", "x", "retain", true)).is(200);
    long dropped = relais.count(Counter.DROPPED_STORE_FULL);

    send(entrance, "second", "x", true);

    if (List.of(Entrance.REST, Entrance.DELAYED_REST, Entrance.DEVICE_COMMAND).contains(entrance)) {
      assertThat(requireNonNull(answer).is(503).body()).contains("retained messages");
    } else if (List.of(Entrance.WILL, Entrance.DELAYED_WILL).contains(entrance)) {
      assertThat(requireNonNull(connack).properties().string(Property.REASON_STRING))
          .contains("limits.retained-messages");
      assertThat(connack.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    } else {
      await()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> relais.count(Counter.DROPPED_STORE_FULL) > dropped);
    }
    assertThat(api.get("/api/v1/retained").get("items").findValuesAsString("topic"))
        .containsExactly("first");
  }

  /// Returns when the entrance has accepted or refused the message.
  private void send(Entrance entrance, String topic, String payload, boolean retain) {
    String delayed = "$delayed/0/" + topic;
    String old = topic.replace("in/a/", "old/");
    switch (entrance) {
      case PUBLISH -> publish(topic, payload, retain);
      case DELAYED_PUBLISH -> publish(delayed, payload, retain);
      case REWRITTEN_PUBLISH -> publish(old, payload, retain);
      case WILL -> leaveWill(topic, payload, retain);
      case DELAYED_WILL -> leaveWill(delayed, payload, retain);
      case REWRITTEN_WILL -> leaveWill(old, payload, retain);
      case REST -> answer = post(Map.of("topic", topic, "payload", payload, "retain", retain));
      case DELAYED_REST ->
          answer = post(Map.of("topic", delayed, "payload", payload, "retain", retain));
      case DATA_RULE -> republish(topic, payload, retain);
      case DEVICE_COMMAND -> press(topic, payload, retain);
    }
  }

  private void publish(String topic, String payload, boolean retain) {
    var message =
        new Packet.Publish(false, 1, retain, topic, 1, Properties.NONE, payload.getBytes(UTF_8));
    relais.clients().connected(MQTT_5).send(message).expectPacket();
  }

  private void leaveWill(String topic, String payload, boolean retain) {
    MqttSocket client = relais.clients().open(MQTT_5);
    client.sendConnect("", options -> options.will(topic, payload, 1, retain));
    connack = client.expect(Packet.Connack.class);
    client.cut();
  }

  private Api.Answer post(Map<String, ?> message) {
    return api.post("/api/v1/publish", Json.MAPPER.writeValueAsString(message));
  }

  private void republish(String topic, String payload, boolean retain) {
    Map<String, ?> rule =
        Map.of(
            "filter", "trigger",
            "to", List.of(),
            "republish", Map.of("topic", topic, "payload", "'" + payload + "'", "retain", retain));
    if (api.put("/api/v1/rules/r", Json.MAPPER.writeValueAsString(rule)).status() == 204) {
      publish("trigger", "1", false);
      await()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> api.get("/api/v1/rules").get("items").at("/0/backlog").asLong() == 0);
    }
  }

  private void press(String topic, String payload, boolean retain) {
    Map<String, ?> button =
        Map.of(
            "id",
            "b",
            "kind",
            "button",
            "name",
            "B",
            "commandTopic",
            topic,
            "payloadOn",
            payload,
            "retain",
            retain);
    Api.Answer device =
        api.put(
            "/api/v1/discovery/custom/d",
            Json.MAPPER.writeValueAsString(Map.of("name", "D", "entities", List.of(button))));
    if (device.status() == 200) {
      JsonNode fingerprint = device.get("entities").at("/0/control/fingerprint");
      answer =
          api.post(
              "/api/v1/discovery/devices/custom:d/commands",
              Api.json("{'entity': 'b', 'action': 'press', 'confirm': %s}".formatted(fingerprint)));
    }
  }

  @Test
  void a_client_whose_will_is_too_large_is_refused_and_told_why() {
    Packet.Connack connack =
        relais
            .clients()
            .open(MQTT_5)
            .sendConnect("a", options -> options.will("a", LARGEST + "x", 0, false))
            .expect(Packet.Connack.class);

    assertThat(connack.reason()).isEqualTo(ReasonCode.PACKET_TOO_LARGE);
    assertThat(connack.properties().string(Property.REASON_STRING))
        .contains("101 bytes", "limits.payload-bytes");
    relais
        .clients()
        .open(MQTT_3_1_1)
        .sendConnect("a", options -> options.will("a", LARGEST + "x", 0, false))
        .expectRefused(ReasonCode.PACKET_TOO_LARGE);
  }

  @Test
  void the_api_names_the_limit_that_refuses_a_message() {
    List<List<String>> properties = Collections.nCopies(4, List.of("name", "x".repeat(60_000)));

    assertThat(post(Map.of("topic", "a", "payload", LARGEST + "x")).is(413).body())
        .contains("The payload has 101 bytes, the limit is 100 (limits.payload-bytes)");
    assertThat(post(Map.of("topic", "a", "properties", Map.of("user", properties))).is(413).body())
        .contains("with its topic and properties", "limits.payload-bytes");
    assertThat(post(Map.of("topic", Limit.TOPIC_LEVELS.topic)).is(400).body())
        .contains("The topic has 9 levels, the limit is 8 (limits.topic-levels)");
    String question = Api.json("{'topic': '%s'}".formatted(Limit.TOPIC_LEVELS.topic));
    assertThat(api.post("/api/v1/explain/publish", question).is(200).body())
        .contains("denied", "limits.topic-levels");
  }

  @Test
  void a_notification_channel_reports_the_limit_that_refuses_its_message() {
    String channel = Api.json("{'type': 'mqtt', 'to': '%s'}".formatted(Limit.TOPIC_LEVELS.topic));

    assertThat(api.post("/api/v1/channels/c/test", channel).is(200).body())
        .contains("limits.topic-levels");
  }

  @Test
  void a_retained_message_beyond_a_lowered_limit_can_still_be_deleted() {
    try (EmbeddedRelais node = EmbeddedRelais.start()) {
      Api admin = Api.ready(node);
      node.clients()
          .connected(MQTT_5)
          .publish(Limit.TOPIC_LEVELS.topic, "x", 1, true, Properties.NONE);
      String change = "{'changes': {'limits.topic-levels': 8, 'limits.payload-bytes': 1}}";
      admin.send("PATCH", "/api/v1/configuration", Api.json(change)).is(200);

      admin.delete("/api/v1/retained?filter=in/%23").is(204);

      assertThat(admin.get("/api/v1/retained").get("items")).isEmpty();
      admin.post("/api/v1/publish", Api.json("{'topic': 'a', 'payload': 'xx'}")).is(413);
    }
  }
}
