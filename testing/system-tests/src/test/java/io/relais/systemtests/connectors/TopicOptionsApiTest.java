package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.connectors.Flows.change;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `mqtt.topic-options` on each way that a message can enter.
class TopicOptionsApiTest {
  private static final String KEY = "mqtt.topic-options";
  private static final String ALL =
      "[{'filter': 't/#', 'upgrade-qos': true, 'timestamp': true, 'message-expiry': '1m'}]";
  private static final String FORGED = "2020-01-01T00:00:00Z";
  private static final Properties FORGERY =
      Properties.builder().addUser("relais-time", FORGED).build();

  private static Packet.Publish forged(String topic) {
    return new Packet.Publish(false, 0, false, topic, 0, FORGERY, "1".getBytes(UTF_8));
  }

  @Test
  void no_entrance_lets_a_forged_time_in_or_leaves_qos_0() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      MqttSocket device = relais.clients().connected(MQTT_5);
      change(api, KEY, ALL);
      api.put(
              "/api/v1/rules/r",
              json("{'filter': 'in', 'to': [], 'republish': {'topic': 't/rule'}}"))
          .is(204);
      MqttSocket reader =
          relais.clients().connected(MQTT_5, Connecting::persistent).subscribe("t/#", 1);

      device.send(forged("t/client")).send(forged("$delayed/1/t/delayed")).send(forged("in"));
      var will = new Packet.Will("t/will", new byte[1], 0, false, FORGERY);
      relais.clients().connected(MQTT_5, connect -> connect.will(will)).cut();
      String body =
          "{'topic': 't/api', 'properties': {'user': [['relais-time', '%s']]}}".formatted(FORGED);
      api.post("/api/v1/publish", json(body)).is(200);

      List<Packet.Publish> received = Stream.generate(reader::receive).limit(5).toList();
      assertThat(received)
          .extracting(Packet.Publish::topic)
          .containsExactlyInAnyOrder("t/client", "t/delayed", "t/rule", "t/will", "t/api");
      assertThat(received)
          .allSatisfy(
              message -> {
                Properties properties = message.properties();
                assertThat(message.qos()).isEqualTo(1);
                assertThat(properties.longValue(Property.MESSAGE_EXPIRY_INTERVAL, 0))
                    .isBetween(1L, 60L);
                assertThat(properties.userProperties())
                    .hasSize(message.topic().equals("t/will") ? 0 : 1)
                    .noneMatch(property -> property.value().equals(FORGED));
              });
    }
  }

  @Test
  void a_data_rule_ignores_a_time_on_other_topics() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      change(api, KEY, ALL);
      api.put("/api/v1/rules/r", json("{'filter': 'other'}")).is(204);

      relais.clients().connected(MQTT_5).send(forged("other"));

      soon(() -> assertThat(sql(api, "SELECT year(time) > 2020 FROM r")).isEqualTo("[[true]]"));
    }
  }

  @Test
  void beyond_a_tenants_quota_messages_arrive_in_order_with_qos_0() {
    try (var relais = EmbeddedRelais.startInTenant("tenants.acme.stored-bytes=20000");
        Api api = Api.ready(relais)) {
      change(api, KEY, "[{'filter': '#', 'upgrade-qos': true}]");
      relais.clients().connected(MQTT_5, Connecting::persistent).subscribe("t", 1).disconnect();
      MqttSocket reader = relais.clients().connected(MQTT_5).subscribe("t", 1);
      List<String> sent = IntStream.range(0, 500).mapToObj(Integer::toString).toList();

      relais
          .clients()
          .connected(MQTT_3_1_1)
          .sendTogether(
              sent.stream()
                  .map(text -> MqttSocket.publishing("t", text, 0, 0))
                  .toArray(Packet[]::new));

      List<Packet.Publish> received = Stream.generate(reader::receive).limit(sent.size()).toList();
      long atQos0 = received.stream().filter(message -> message.qos() == 0).count();
      for (int qos : List.of(0, 1)) {
        assertThat(
                received.stream()
                    .filter(message -> message.qos() == qos)
                    .map(MqttSocket::text)
                    .map(Integer::valueOf))
            .isNotEmpty()
            .isSorted();
      }
      assertThat(received).extracting(MqttSocket::text).containsExactlyInAnyOrderElementsOf(sent);
      assertThat(relais.count(Counter.PUBLISH_NOT_UPGRADED)).isEqualTo(atQos0);
    }
  }

  @Test
  void a_bridge_that_defeats_an_entry_is_reported() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      change(api, KEY, ALL);
      String bridge =
          "{'url': 'mqtt://127.0.0.1:%d', 'protocol': '3.1.1', 'topics': [{'filter': '+/a', 'qos': 0}]}"
              .formatted(ServerProcess.freePort());

      change(api, "bridges.b", bridge);

      assertThat(api.get("/api/v1/configuration/warnings").body())
          .contains("bridges.b sends '+/a' with QoS 0", "bridges.b uses MQTT 3.1.1");
    }
  }

  @Test
  @Tag("cluster")
  void a_cluster_queues_qos_0_in_order_and_still_delivers_it_without_a_majority() throws Exception {
    var nodes = new ProcessCluster();
    try {
      nodes.create("n1", "n2", "n3");
      change(nodes.api("n1"), KEY, ALL);
      nodes.connect("n2", "reader", Connecting::persistent).subscribe("t/#", 1).disconnect();
      MqttSocket local = nodes.clients("n1").connected(MQTT_5).subscribe("t/late", 1);
      MqttSocket plug = nodes.clients("n1").connected(MQTT_3_1_1);

      IntStream.range(0, 2_000).forEach(n -> plug.publish("t/a", Integer.toString(n), 0));
      MqttSocket reader = nodes.connect("n3", "reader", Connecting::resuming);
      IntStream.range(0, 2_000)
          .forEach(
              n -> assertThat(MqttSocket.text(reader.receive())).isEqualTo(Integer.toString(n)));

      nodes.kill("n2");
      nodes.kill("n3");
      soon(
          () -> {
            plug.publish("t/late", "x", 0);
            assertThat(local.expect(Packet.Publish.class, Duration.ofSeconds(1)).qos()).isZero();
          });
    } finally {
      nodes.stopAll();
    }
  }

  @Test
  void an_old_reading_of_a_site_neither_triggers_a_command_nor_looks_current(@TempDir Path data) {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      change(api, KEY, "[{'filter': 't', 'timestamp': true, 'trusted-users': ['site']}]");
      String rule = "{'filter': 't', 'republish': {'topic': 'command', 'expirySeconds': 60}}";
      api.put("/api/v1/rules/r", json(rule)).is(204);
      String tile = "{'kind': 'value', 'title': 'T', 'measurement': 'r', 'field': 'value'}";
      api.put("/api/v1/boards/b", json("{'tiles': [" + tile + "]}")).is(204);
      api.post("/api/v1/users", json("{'username': 'site', 'password': 'of the site'}")).is(201);
      MqttSocket site =
          relais
              .clients()
              .connected(MQTT_5, connect -> connect.username("site").password("of the site"));
      MqttSocket reader = site.subscribe("command", 0);

      site.publish("t", "100", 0).send(forged("t")).publish("t", "{\"other\": 1}", 0);

      assertThat(Stream.generate(reader::receive).limit(2).map(MqttSocket::text))
          .doesNotContain("1");
      soon(() -> assertThat(api.get("/api/v1/rules").body()).contains("\"expired\":1"));
      soon(
          () ->
              assertThat(
                      api.get("/api/v1/boards/b")
                          .content()
                          .at("/tiles/0/latest/0/values/0/value")
                          .asInt(0))
                  .isEqualTo(100));
    }
  }

  @Test
  void a_stamp_changes_neither_a_republished_payload_nor_whether_it_is_sent(@TempDir Path data) {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      change(
          api,
          KEY,
          "[{'filter': 't', 'timestamp': true, 'trusted-users': ['site']}, {'filter': 'out', 'message-expiry': '1m'}]");
      String rule =
          "{'filter': 't', 'fields': [{'from': 'on'}], 'republish': {'topic': 'out', 'retain': true, 'onChange': true}}";
      api.put("/api/v1/rules/r", json(rule)).is(204);
      api.post("/api/v1/users", json("{'username': 'site', 'password': 'of the site'}")).is(201);
      MqttSocket site =
          relais
              .clients()
              .connected(MQTT_5, connect -> connect.username("site").password("of the site"))
              .subscribe("out", 0);
      Properties wrongClock =
          Properties.builder().addUser("relais-time", "1970-01-01T00:05:00Z").build();

      site.publish("t", json("{'on': 1}"), 0).publish("t", json("{'on': 1}"), 0);
      site.publish("t", json("{'on': 0}"), 0, false, wrongClock);

      assertThat(Stream.generate(site::receive).limit(2).map(MqttSocket::text))
          .containsExactly(json("{'on':1}"), json("{'on':0}"));
    }
  }
}
