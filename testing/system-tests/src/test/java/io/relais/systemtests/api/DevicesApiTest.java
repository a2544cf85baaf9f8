package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Bytes;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Tests how the API shows devices, refused logins and messages, and the traffic rates of clients.
class DevicesApiTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  @Test
  void a_device_with_a_clean_session_is_remembered_until_it_is_forgotten() {
    connect("boiler").publish("heat", "20", 1).publish("heat", "21", 1).cut();

    await().atMost(TIMEOUT).until(() -> ids("devices?only=offline").equals(List.of("boiler")));
    JsonNode device = get("devices/boiler");
    assertThat(device.get("reason").asString()).isEqualTo("connection-lost");
    assertThat(device.get("address").asString()).startsWith("127.0.0.1:");
    assertThat(device.get("values").findValuesAsString("payload")).containsExactly("21");
    api.delete("/api/v1/devices/boiler").is(204);
    api.get("/api/v1/devices/boiler").is(404);
  }

  @Test
  void a_client_without_an_id_leaves_nothing_behind() {
    MqttSocket client = connect("").publish("t", "x", 1);
    assertThat(ids("devices")).hasSize(1);

    client.disconnect();

    await().atMost(TIMEOUT).until(() -> ids("devices").isEmpty());
  }

  @Test
  void a_wrong_password_is_shown_but_does_not_change_the_real_device() {
    connect("boiler");
    JsonNode before = get("devices/boiler");
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);

    for (String id : List.of("boiler", "new", "")) {
      clients
          .open(MQTT_3_1_1)
          .timeout(TIMEOUT)
          .sendConnect(id, options -> options.username("ann").password("a guess"))
          .expect(Packet.Connack.class);
    }

    JsonNode after = get("devices/boiler");
    for (String field : List.of("state", "address", "username", "reason", "connections")) {
      assertThat(after.get(field)).isEqualTo(before.get(field));
    }
    assertThat(ids("devices?only=refused")).containsExactly("(no client ID)", "boiler", "new");
    assertThat(get("devices/new").toString())
        .contains(json("'state':'refused'"), "bad-user-name-or-password")
        .doesNotContain("a guess", json("'ann'"));
  }

  @Test
  void a_refused_message_names_its_rule() {
    denySecrets();

    connect("spy").publish("secret/a", "x", 1).publish("open", "y", 1);

    String rule = "rule 1 of 2 decides: deny publish 'secret/#'";
    assertThat(get("devices/spy").at("/refusedMessage/detail").asString()).isEqualTo(rule);
    assertThat(get("devices/spy").get("values").findValuesAsString("topic"))
        .containsExactly("open");
    assertThat(get("clients/spy/timeline").findValuesAsString("text"))
        .contains("refused: PUBLISH to 'secret/a': " + rule);
    assertThat(get("explain/messages?outcome=denied").findValuesAsString("topic"))
        .containsExactly("secret/a");
    api.get("/api/v1/explain/messages?outcome=lost").isWrongAt("outcome");
  }

  @Test
  void a_message_that_is_too_large_is_counted_and_explained_from_its_first_bytes() {
    int refused = 0;
    for (ProtocolVersion version : ProtocolVersion.values()) {
      for (int qos = 0; qos <= 2; qos++) {
        String id = "camera-" + ++refused;
        MqttSocket camera = clients.open(version);
        camera.connect(id);
        byte[] packet =
            Wire.encode(MqttSocket.publishing("picture", "x".repeat(2_000_000), qos, qos), version);

        // Send the fixed header separately, as some client libraries do.
        camera.send(Arrays.copyOf(packet, 4)).send(Arrays.copyOfRange(packet, 4, 100));

        camera.expectRefused(ReasonCode.PACKET_TOO_LARGE);
        String reason =
            "The payload has 2000000 bytes, the limit is 1048576 (limits.payload-bytes)";
        assertThat(relais.count(Counter.PUBLISH_REFUSED)).isEqualTo(refused);
        assertThat(get("devices/" + id).at("/refusedMessage/detail").asString()).isEqualTo(reason);
        String messageId = get("explain/messages?clientId=" + id).at("/items/0/id").asString();
        assertThat(get("explain/messages/" + messageId).toString())
            .contains(json("'topic':'picture','qos':" + qos), json("'outcome':'denied'"), reason);
      }
    }
  }

  @Test
  void each_size_limit_names_its_setting() {
    relais.restart("listeners.0.payload-bytes=1KiB");
    var newClients = relais.closing(new Clients(relais));
    Map<String, byte[]> packets =
        Map.of(
            "The payload has 1025 bytes, the limit is 1024 (listeners[].payload-bytes)",
            Wire.encode(MqttSocket.publishing("t", "x".repeat(1025), 0, 0), MQTT_5),
            "PUBLISH has 300004 bytes, the limit is 197632 (listeners[].payload-bytes plus 192 KiB)",
            new Bytes().u8(0x30).variable(300_000).toArray(),
            "SUBSCRIBE has 300004 bytes, the limit is 197632 (listeners[].payload-bytes plus 192 KiB)",
            new Bytes().u8(0x82).variable(300_000).toArray());

    packets.forEach(
        (reason, packet) ->
            assertThat(
                    newClients
                        .connected(MQTT_5)
                        .send(packet)
                        .expect(Packet.Disconnect.class)
                        .properties()
                        .string(Property.REASON_STRING))
                .isEqualTo(reason));
    newClients
        .open(MQTT_5)
        .send(new Bytes().u8(0x10).variable(300_000).toArray())
        .send("00 04 4D 51 54 54 05 02 00 00 00 00 01 61")
        .expectRefused(ReasonCode.PACKET_TOO_LARGE);

    assertThat(relais.count(Counter.PUBLISH_REFUSED)).isEqualTo(2);
    assertThat(relais.count(Counter.REFUSED_CONNECTS)).isEqualTo(1);
  }

  @Test
  void a_refused_subscription_is_shown() {
    api.put("/api/v1/authorization/rules", json("[{'effect': 'allow', 'filter': 'home/#'}]"))
        .is(204);
    MqttSocket client = connect("hub");
    client.sendSubscribe(1, "#", 0);
    client.expect(Packet.Suback.class);

    assertThat(get("devices/hub").at("/refusedMessage/reason").asString())
        .isEqualTo("subscription-not-authorized");
  }

  @Test
  void after_a_burst_the_last_value_is_marked_as_possibly_outdated() {
    MqttSocket lamp = connect("lamp").publish("state", "ON", 1);
    assertThat(get("devices/lamp").at("/values/0/mayBeOutdated").asBoolean()).isFalse();

    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              for (int i = 0; i < 60; i++) {
                lamp.publish("state", "ON", 1);
              }
              return get("devices/lamp").at("/values/0/mayBeOutdated").asBoolean();
            });
  }

  @Test
  void a_refused_login_names_its_rule_but_not_to_the_client() {
    api.put(
            "/api/v1/authorization/rules",
            json("[{'effect': 'deny', 'action': 'connect', 'clientId': 'spy'}]"))
        .is(204);

    Packet.Connack answer =
        clients
            .open(ProtocolVersion.MQTT_5)
            .sendConnect("spy", options -> options)
            .expect(Packet.Connack.class);

    assertThat(answer.properties().string(Property.REASON_STRING)).doesNotContain("rule");
    assertThat(get("clients/spy/timeline").toString())
        .contains("rule 1 of 1 decides: deny connect");
  }

  @Test
  void seeing_payloads_and_rules_requires_permission() {
    denySecrets();
    connect("spy").publish("secret/a", "x", 1).publish("open", "the payload", 1);
    Api viewer = withKey("'name': 'a', 'role': 'viewer'");
    Api scoped = withKey("'name': 'b', 'role': 'operator', 'scopes': ['devices:read']");
    Api reader =
        withKey("'name': 'c', 'role': 'operator', 'scopes': ['devices:read', 'subscribe:read']");

    for (String path : List.of("/api/v1/devices", "/api/v1/devices/spy")) {
      assertThat(viewer.get(path).is(200).body())
          .contains("open")
          .doesNotContain("the payload", "secret/#");
      assertThat(scoped.get(path).is(200).body()).doesNotContain("the payload", "secret/#");
      assertThat(reader.get(path).is(200).body()).contains("the payload");
    }
  }

  @Test
  void paging_returns_each_device_once() {
    connect("a");
    connect("b").disconnect();
    connect("c").publish("t", "x", 1);
    connect("d").disconnect();

    String second = "devices?limit=2&cursor=" + get("devices?limit=2").get("next").asString();

    assertThat(ids("devices?limit=2")).containsExactly("a", "b");
    assertThat(ids(second)).containsExactly("c", "d");
    assertThat(get(second).get("next").isNull()).isTrue();
    assertThat(ids("devices?filter=D")).containsExactly("d");
  }

  @Test
  void clients_are_sorted_by_messages_or_by_bytes() {
    connect("idle");
    MqttSocket large = connect("large");
    MqttSocket many = connect("many");

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              large.publish("t", "x".repeat(10_000), 1);
              for (int i = 0; i < 10; i++) {
                many.publish("t", "x", 1);
              }
              assertThat(ids("clients?sort=messages")).containsExactly("many", "large", "idle");
              assertThat(ids("clients?sort=bytes&limit=1")).containsExactly("large");
            });
  }

  private void denySecrets() {
    api.put(
            "/api/v1/authorization/rules",
            json(
                "[{'effect': 'deny', 'action': 'publish', 'filter': 'secret/#'},"
                    + " {'effect': 'allow', 'action': 'all', 'filter': '#'}]"))
        .is(204);
  }

  private Api withKey(String fields) {
    return api.as(api.post("/api/v1/keys", json("{" + fields + "}")).is(201).text("key"));
  }

  private MqttSocket connect(String id) {
    MqttSocket client = clients.open(MQTT_3_1_1);
    client.connect(id);
    return client;
  }

  private JsonNode get(String path) {
    return api.get("/api/v1/" + path).is(200).content();
  }

  private List<String> ids(String path) {
    return get(path).findValuesAsString("clientId");
  }
}
