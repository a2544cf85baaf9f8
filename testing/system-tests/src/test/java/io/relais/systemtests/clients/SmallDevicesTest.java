package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1;
import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Uses the test kit to reproduce the behavior of client libraries for small devices.
class SmallDevicesTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final String topic = clients.topic();
  private final String id = clients.id();

  /// Simulates PubSubClient, which ignores a message that is larger than its buffer, and so never
  /// acknowledges it.
  @ParameterizedTest
  @CsvSource({"false, 1, ''", "true, 1, ''", "true, 2, ''", "true, 1, $share/g/"})
  @Tag("faults")
  void a_message_that_is_never_acknowledged_does_not_block_later_messages(
      boolean persistent, int qos, String prefix) {
    MqttSocket device = clients.open(MQTT_3_1_1);
    device.connect(id, options -> persistent ? options.persistent() : options);
    device.subscribe(prefix + topic + "/#", qos);
    clients.connected(MQTT_5).publish(topic + "/large", "x".repeat(300), qos);
    Packet.Publish stuck = device.expectPublish();

    publish(70_000);
    for (int i = 0; i < 70_000; i++) {
      Packet.Publish next = device.receive();
      assertThat(text(next)).isEqualTo(String.valueOf(i));
      assertThat(next.packetId()).isNotEqualTo(stuck.packetId());
    }

    JsonNode listed =
        Api.ready(relais).get("/api/v1/clients/" + id + "/in-flight").get("items").get(0);
    assertThat(listed.get("topic").asString()).isEqualTo(stuck.topic());
    assertThat(listed.get("stuck").asBoolean()).isTrue();
    assertThat(listed.get("payloadBytes").asInt()).isEqualTo(300);
  }

  private void publish(int count) {
    IntStream.range(0, count)
        .mapToObj(
            i -> io.relais.storage.Message.of(topic, String.valueOf(i).getBytes(UTF_8), 1, false))
        .map(relais.administration().messages()::publish)
        .toList()
        .forEach(CompletableFuture::join);
  }

  /// Simulates lwmqtt, which subscribes after each CONNACK and gives up if the SUBACK takes too
  /// long.
  @Test
  void a_suback_does_not_wait_behind_the_queue() {
    MqttSocket before = clients.open(MQTT_3_1_1);
    before.connect(id, Connecting::persistent);
    before.subscribe(topic, 1).disconnect();
    publish(600);

    MqttSocket device = clients.open(MQTT_3_1_1);
    device.connect(id, Connecting::persistent);
    int ahead = 0;
    for (; ahead < 20; ahead++) {
      device.expectPublish();
    }
    device.sendSubscribe(1, topic, 1);
    while (device.expectPacket() instanceof Packet.Publish) {
      ahead++;
    }

    assertThat(ahead)
        // normally 20 messages precede the SUBACK, but the number doubles for each second that the
        // machine stalls
        .isLessThan(100);
  }

  @Test
  void a_stalled_device_is_sent_no_further_messages() throws IOException {
    Socket modem = relais.closing(new Socket());
    modem.setReceiveBufferSize(2 << 10);
    modem.connect(relais.tcp());
    modem.getOutputStream().write(Wire.encode(new Connecting(MQTT_3_1_1, id).packet(), MQTT_3_1_1));
    modem
        .getOutputStream()
        .write(
            Wire.encode(
                new Packet.Subscribe(
                    1, Properties.NONE, List.of(MqttSocket.subscription(topic, 1))),
                MQTT_3_1_1));
    assertThat(modem.getInputStream().readNBytes(4 + 5)).hasSize(9); // CONNACK and SUBACK
    MqttSocket collector = clients.connected(MQTT_3_1_1).subscribe(topic, 1);
    MqttSocket publisher = clients.connected(MQTT_5);

    IntStream.range(0, 80).forEach(_ -> publisher.publish(topic, "x".repeat(1_000), 1));
    // `collector` reads its messages, but like the stalled client `modem`, it never acknowledges
    // them.
    IntStream.range(0, 80).forEach(_ -> collector.expectPublish());

    assertThat(relais.administration().clients().inFlight(id).join()).hasSize(20);
  }

  /// Flutter's `mqtt_client` sends UNSUBSCRIBE with QoS 0 in the fixed header, although MQTT 3.1
  /// specifies QoS 1.
  @Test
  void a_client_of_3_1_may_unsubscribe_without_a_qos() {
    MqttSocket app = clients.connected(MQTT_3_1).subscribe("a", 0);

    app.send("a0 05 00 07 00 01 61");

    assertThat(app.expect(Packet.Unsuback.class).packetId()).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource({"64800, false", "0, true"})
  @Tag("servers")
  void tcp_keepalive_is_enabled_only_for_a_client_without_an_mqtt_keep_alive(
      int keepAlive, boolean isProbed) {
    clients.open(MQTT_3_1_1).connect(id, options -> options.keepAlive(keepAlive));
    var from =
        (InetSocketAddress)
            requireNonNull(relais.administration().clients().get(id).join()).address();
    String ports =
        "sport = :%d and dport = :%d"
            .formatted(relais.tcp().getPort(), requireNonNull(from).getPort());

    String socket =
        await()
            .until(() -> Commands.run("ss", "-Htno", ports), line -> !line.contains("timer:(on"));

    assertThat(socket).contains("ESTAB");
    assertThat(socket.contains("keepalive")).as(socket).isEqualTo(isProbed);
  }
}
