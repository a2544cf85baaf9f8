package io.relais.systemtests.mosquitto;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.Wire;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests behaviour of real devices and tools that mosquitto tolerates.
class ClientHabitsTest {
  private static final String REFUSE = "mqtt.control-characters=refuse";
  private static final Properties BROKEN = Properties.builder().addUser("line", "a\nb").build();

  /// Returns the socket of a subscriber to `flood` that has 8 MB of pending messages and has not
  /// read any of them.
  private static Socket flooded(EmbeddedRelais relais, int keepAlive) throws IOException {
    Socket slow = relais.closing(new Socket());
    slow.setReceiveBufferSize(8 << 10);
    slow.connect(relais.tcp());
    send(
        slow,
        new Connecting(MQTT_3_1_1, "slow")
            .keepAlive(keepAlive)
            .will("will", "gone", 0, false)
            .packet());
    send(
        slow,
        new Packet.Subscribe(1, Properties.NONE, List.of(MqttSocket.subscription("flood", 0))));
    assertThat(slow.getInputStream().readNBytes(4 + 5)).hasSize(9); // CONNACK and SUBACK
    MqttSocket publisher = relais.clients().connected(MQTT_3_1_1);
    for (int i = 0; i < 16; i++) {
      publisher.publish("flood", "x".repeat(500_000), 1);
    }
    return slow;
  }

  private static void send(Socket socket, Packet packet) throws IOException {
    socket.getOutputStream().write(Wire.encode(packet, MQTT_3_1_1));
  }

  @Test
  void packets_from_a_client_are_processed_while_its_outgoing_messages_are_backed_up()
      throws IOException {
    try (var relais = EmbeddedRelais.start()) {
      MqttSocket listener = relais.clients().connected(MQTT_5).subscribe("up", 0);
      Socket slow = flooded(relais, 0);

      for (int i = 1; i <= 13; i++) {
        send(slow, new Packet.Pingreq());
        send(slow, MqttSocket.publishing("up", "m" + i, 1, i));

        assertThat(MqttSocket.text(listener.receive())).isEqualTo("m" + i);
      }
    }
  }

  @Test
  @Tag("faults")
  void the_keep_alive_does_not_expire_while_a_client_is_reading() throws IOException {
    try (var relais = EmbeddedRelais.start()) {
      MqttSocket willWatcher = relais.clients().connected(MQTT_5).subscribe("will", 0);
      Socket slow = flooded(relais, 3);

      for (int i = 0; i < 60; i++) { // send nothing for six seconds, twice the keep-alive
        assertThat(slow.getInputStream().readNBytes(8 << 10)).hasSize(8 << 10);
        willWatcher.expectNothingFor(Duration.ofMillis(100));
      }

      assertThat(willWatcher.timeout(Duration.ofSeconds(30)).receive().topic()).isEqualTo("will");
    }
  }

  @Test
  void control_characters_pass_by_default_and_the_alarm_names_client_and_topic() {
    try (var relais = EmbeddedRelais.start()) {
      Api api = Api.ready(relais);
      MqttSocket subscriber = relais.clients().connected(MQTT_5).subscribe("home/#", 0);
      MqttSocket device = relais.clients().open(MQTT_3_1_1);
      device.connect("esp");

      device.publishRetained("home/b\r\n", "1", 1);

      assertThat(subscriber.receive().topic()).isEqualTo("home/b\r\n");
      await()
          .untilAsserted(
              () ->
                  assertThat(api.get("/api/v1/alarms").body())
                      .contains("control-characters", "'esp'", "'home/b\\\\r\\\\n'"));
      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json("{'changes': {'mqtt.control-characters': 'refuse'}}"))
          .is(200);
      api.delete("/api/v1/retained?topic=home/b%0D%0A").is(204);
    }
  }

  @Test
  void refused_control_characters_reach_nobody_in_a_topic_a_property_or_a_will() {
    try (var relais = EmbeddedRelais.start(REFUSE)) {
      Clients clients = relais.clients();
      MqttSocket subscriber = clients.connected(MQTT_5).subscribe("#", 0);

      clients.connected(MQTT_3_1_1).sendPublish("home/b\r\n", "1", 1, 1).expectRefused();
      clients
          .connected(MQTT_5)
          .sendPublish("home/\u0085", "1", 1, 1)
          .expectRefused(ReasonCode.TOPIC_NAME_INVALID);
      clients
          .connected(MQTT_5)
          .send(new Packet.Publish(false, 0, false, "a", 0, BROKEN, new byte[0]))
          .expectRefused(ReasonCode.MALFORMED_PACKET);
      clients
          .open(MQTT_5)
          .sendConnect("a", options -> options.will("a\t", "", 0, false))
          .expectRefused(ReasonCode.TOPIC_NAME_INVALID);
      clients
          .open(MQTT_5)
          .sendConnect("a", options -> options.will("a", "", 0, false, BROKEN))
          .expectRefused(ReasonCode.TOPIC_NAME_INVALID);
      assertThat(
              Api.ready(relais)
                  .post("/api/v1/publish", "{\"topic\": \"a\\n\", \"payload\": \"x\"}")
                  .status())
          .isBetween(400, 499);
      clients
          .connected(MQTT_5)
          .publish("küche", "line\n", 1, false, Properties.builder().addUser("größe", "ü").build());

      assertThat(subscriber.receive().topic()).isEqualTo("küche");
    }
  }

  @Test
  void a_narrowed_filter_delivers_only_permitted_messages_including_retained_and_queued_ones() {
    try (var relais = EmbeddedRelais.start("authorization.wide-filters=narrow")) {
      Api api = Api.ready(relais);
      api.put(
              "/api/v1/authorization/rules",
              Api.json(
                  "[{'effect': 'allow', 'action': 'publish', 'filter': '#'}, {'effect': 'allow', 'filter': 'tracks/of_%c/#'}]"))
          .is(204);
      Clients clients = relais.clients();
      MqttSocket publisher =
          clients
              .connected(MQTT_5)
              .publishRetained("tracks/of_a/old", "1", 1)
              .publishRetained("tracks/of_b/old", "1", 1);
      MqttSocket phone = clients.open(MQTT_5);
      phone.connect("b", Connecting::persistent);

      assertThat(phone.subscribe("tracks/+/+", 1).receive().topic()).isEqualTo("tracks/of_b/old");
      for (String prefix : List.of("$share/g/", "$exclusive/")) {
        assertThat(
                phone
                    .suback(Properties.NONE, MqttSocket.subscription(prefix + "tracks/+/+", 1))
                    .reasons())
            .containsExactly(ReasonCode.NOT_AUTHORIZED);
      }
      phone.disconnect();
      publisher.publish("tracks/of_a/new", "2", 1).publish("tracks/of_b/new", "2", 1);
      phone = clients.open(MQTT_5);
      phone.connect("b", Connecting::persistent);

      assertThat(phone.receive().topic()).isEqualTo("tracks/of_b/new");
      assertThat(
              api.post("/api/v1/explain/subscribe", Api.json("{'clientId': 'b', 'filter': '#'}"))
                  .text("outcome"))
          .isEqualTo("allowed");
    }
  }

  @Test
  void rules_and_users_from_the_api_apply_only_to_their_listeners() throws IOException {
    try (var relais =
        EmbeddedRelais.start(
            "listeners.0.name=lan",
            "listeners.2.bind=127.0.0.1:0",
            "listeners.2.name=local",
            "listeners.2.user-sources=[]")) {
      Api api = Api.ready(relais);
      api.post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'of ann, long'}"))
          .is(201);
      api.put(
              "/api/v1/authorization/rules",
              Api.json("[{'effect': 'allow', 'filter': '#', 'listener': 'local'}]"))
          .is(204);
      Clients clients = relais.clients();
      MqttSocket local = clients.over(Link.tcp(relais.listener(2)), MQTT_5);

      local.connect("a", options -> options.username("ann").password("unchecked"));
      local.publish("a", "1", 1);

      assertThat(
              clients
                  .connected(MQTT_5)
                  .sendPublish("a", "1", 1, 1)
                  .expect(Packet.Puback.class)
                  .reason())
          .isEqualTo(ReasonCode.NOT_AUTHORIZED);
      assertThat(api.get("/api/v1/authorization/rules").body()).contains("\"listener\":\"local\"");
      assertThat(api.post("/api/v1/explain/publish", Api.json("{'topic': 'a'}")).text("outcome"))
          .isEqualTo("denied");
      assertThat(
              api.post("/api/v1/explain/publish", Api.json("{'topic': 'a', 'listener': 'local'}"))
                  .text("outcome"))
          .isEqualTo("no-subscriber");
    }
  }

  @Test
  void a_listener_bound_to_an_interface_requires_it_and_is_unreachable_on_others()
      throws IOException {
    assertThatThrownBy(() -> EmbeddedRelais.start("listeners.0.bind-interface=missing0"))
        .hasMessageContaining("there is no network interface missing0");

    for (NetworkInterface other :
        NetworkInterface.networkInterfaces()
            .filter(candidate -> !candidate.getName().equals("lo"))
            .limit(1)
            .toList()) {
      try (var relais = EmbeddedRelais.start("listeners.0.bind-interface=" + other.getName())) {
        assertThatThrownBy(() -> Link.tcp(relais.tcp())).hasMessageContaining("refused");
      }
    }
  }

  @Test
  void an_empty_user_name_is_anonymous() {
    try (var relais = EmbeddedRelais.start()) {
      Api.ready(relais)
          .post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'of ann, long'}"))
          .is(201);
      Clients clients = relais.clients();

      clients.connected(MQTT_3_1_1, options -> options.username("")).expectSilence();
      clients.connected(MQTT_5, options -> options.username("").password("")).expectSilence();
      clients
          .open(MQTT_5)
          .sendConnect("a", options -> options.username("").password("guess"))
          .expectRefused(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void a_disconnect_is_logged_with_the_client_the_reason_and_the_setting() {
    try (var relais = RelaisProcess.start();
        var clients = new Clients(relais)) {
      MqttSocket camera = clients.open(MQTT_3_1_1);
      camera.connect("camera");
      MqttSocket display = clients.open(MQTT_5);
      display.connect("display", options -> options.property(Property.MAXIMUM_PACKET_SIZE, 100L));
      display.subscribe("picture", 0);
      camera.publish("picture", "x".repeat(200), 1);

      camera.sendPublish("picture", "x".repeat(1_400_000), 0, 0);

      await()
          .untilAsserted(
              () ->
                  assertThat(relais.output())
                      .containsPattern("200 bytes .* to 'display'.* Maximum Packet Size")
                      .containsPattern(
                          "Disconnected 'camera' from 127.0.0.1 .* 1400000 bytes, .*limits.payload-bytes"));
    }
  }

  @Test
  void connack_announces_no_packet_size_at_which_clients_fail() {
    try (var relais =
        EmbeddedRelais.start("limits.payload-bytes=256MiB", "listeners.0.payload-bytes=256MiB")) {
      Packet.Connack connack = relais.clients().open(MQTT_5).connect("a");

      assertThat(connack.properties().longValue(Property.MAXIMUM_PACKET_SIZE, 0))
          .isEqualTo(268_435_455);
    }
  }

  @Test
  void unacknowledged_messages_of_a_clean_session_member_go_to_another_member() {
    try (var relais = EmbeddedRelais.start()) {
      Clients clients = relais.clients();
      MqttSocket leaving = clients.connected(MQTT_3_1_1).subscribe("$share/g/jobs", 1);
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 5; i++) {
        publisher.publish("jobs", "job " + i, 1);
      }
      leaving.receive();
      for (int i = 1; i < 5; i++) {
        leaving.expectPublish();
      }
      leaving.expectSilence();
      MqttSocket staying = clients.connected(MQTT_5).subscribe("$share/g/jobs", 1);

      leaving.cut();

      List<String> jobs = new ArrayList<>();
      for (int i = 1; i < 5; i++) {
        jobs.add(MqttSocket.text(staying.receive()));
      }
      assertThat(jobs).containsExactly("job 1", "job 2", "job 3", "job 4");
      assertThat(relais.count(Counter.DROPPED_SESSION_ENDED)).isZero();
    }
  }

  @Test
  void a_removed_bridge_leaves_no_state_behind() {
    String filter = "$SYS/broker/connection/+/state";
    try (var far = EmbeddedRelais.start();
        var near = EmbeddedRelais.start()) {
      Api api = Api.ready(near);
      MqttSocket watcher =
          near.clients().connected(MQTT_5).timeout(Duration.ofSeconds(30)).subscribe(filter, 0);
      String change = "{'changes': {'bridges.up': %s}}";
      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json(
                  change.formatted(
                      "{'url': 'mqtt://127.0.0.1:%d', 'topics': [{'filter': 'a'}]}"
                          .formatted(far.tcp().getPort()))))
          .is(200);
      awaitState(watcher, "1");

      api.send("PATCH", "/api/v1/configuration", Api.json(change.formatted("null"))).is(200);

      assertThat(near.administration().messages().retained(filter, null, 10).join().messages())
          .isEmpty();
    }
  }

  @Test
  void both_brokers_retain_the_state_of_a_bridge() {
    String topic = "$SYS/broker/connection/up/state";
    var far = EmbeddedRelais.start();
    try (var near =
        EmbeddedRelais.start(
            "bridges.up.url=mqtt://127.0.0.1:" + far.tcp().getPort(),
            "bridges.up.topics.0.filter=#",
            "bridges.up.state-topic=" + topic)) {
      MqttSocket local =
          near.clients().connected(MQTT_5).timeout(Duration.ofSeconds(30)).subscribe(topic, 0);
      MqttSocket remote =
          far.clients()
              .connected(MQTT_5)
              .timeout(Duration.ofSeconds(30))
              .subscribe("$SYS/broker/connection/#", 0);

      awaitState(local, "1");
      awaitState(remote, "1");
      far.close();

      awaitState(local, "0");
    } finally {
      far.close();
    }
  }

  private static void awaitState(MqttSocket subscriber, String expected) {
    String state;
    do {
      state = MqttSocket.text(subscriber.receive());
    } while (!state.equals(expected));
  }
}
