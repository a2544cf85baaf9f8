package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1;
import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.AlsoInTenant;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Bytes;
import io.relais.testkit.Clients;
import io.relais.testkit.Conforms;
import io.relais.testkit.Connecting;
import io.relais.testkit.EachVersion;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.WebSocketClient;
import io.relais.testkit.Wire;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// MQTT over WebSocket, frame by frame.
@Timeout(30)
@AlsoInTenant
class WebSocketConformanceTest {
  @RegisterExtension private static final EmbeddedRelais relais = EmbeddedRelais.start();

  private final Clients clients = relais.clients();

  private static WebSocketClient handshake(String... subprotocols) throws IOException {
    return WebSocketClient.handshake(
        Link.tcp(relais.webSocket()), host(), "/mqtt", List.of(subprotocols), List.of());
  }

  private static String host() {
    return "127.0.0.1:" + relais.webSocket().getPort();
  }

  private MqttSocket connected(ProtocolVersion version) throws IOException {
    MqttSocket socket =
        clients.over(
            Link.tcp(relais.webSocket()).webSocket(host(), "/mqtt", List.of("mqtt")), version);
    socket.connect(clients.id());
    return socket;
  }

  private byte[] connect(ProtocolVersion version) {
    return Wire.encode(new Connecting(version, clients.id()).packet(), version);
  }

  @EachVersion
  @Conforms({"MQTT-6.0.0-1", "v3:MQTT-6.0.0-1"})
  void messages_pass_in_binary_frames(ProtocolVersion version) throws IOException {
    String topic = clients.topic();
    MqttSocket subscriber = connected(version);
    subscriber.subscribe(topic, 2);

    connected(version).publish(topic, "x", 2);

    // The test client rejects data frames that are not binary.
    assertThat(text(subscriber.receive())).isEqualTo("x");
    subscriber.disconnect();
  }

  /// Some clients read only the first packet of a frame.
  @Test
  void each_packet_has_a_frame_of_its_own() throws IOException {
    String topic = clients.topic();
    WebSocketClient client = handshake("mqtt");
    client.write(WebSocketClient.BINARY, true, connect(MQTT_3_1_1));
    byte[] payload = new byte[600_000];
    List<Packet> together =
        List.of(
            new Packet.Pingreq(),
            new Packet.Subscribe(1, Properties.NONE, List.of(subscription(topic, 0))),
            new Packet.Publish(false, 1, false, topic, 2, Properties.NONE, new byte[3]),
            new Packet.Pingreq(),
            new Packet.Publish(false, 0, false, topic, 0, Properties.NONE, payload),
            new Packet.Publish(false, 1, false, topic, 3, Properties.NONE, new byte[200]),
            new Packet.Pingreq());

    client.write(WebSocketClient.BINARY, true, bytes(together));

    List<Integer> types = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      WebSocketClient.Frame frame = Objects.requireNonNull(client.read(), "a frame");
      types.add(frame.data()[0] >> 4 & 15);
      assertThat(packetLength(frame.data())).isEqualTo(frame.data().length);
    }
    assertThat(types).containsExactlyInAnyOrder(2, 13, 9, 3, 4, 13, 3, 3, 4, 13);
  }

  /// Returns the length of the first packet in `bytes`.
  private static int packetLength(byte[] bytes) {
    int remaining = 0;
    int at = 1;
    for (int shift = 0; ; shift += 7) {
      remaining |= (bytes[at] & 0x7F) << shift;
      if (bytes[at++] >= 0) {
        return at + remaining;
      }
    }
  }

  private static byte[] bytes(List<Packet> packets) {
    var all = new ByteArrayOutputStream();
    packets.forEach(packet -> all.writeBytes(Wire.encode(packet, MQTT_3_1_1)));
    return all.toByteArray();
  }

  @Test
  @Conforms({"MQTT-6.0.0-1", "v3:MQTT-6.0.0-1"})
  void a_text_frame_ends_the_connection() throws IOException {
    WebSocketClient client = handshake("mqtt");

    client.write(WebSocketClient.TEXT, true, "hello".getBytes(UTF_8));

    WebSocketClient.Frame response = client.read();
    if (response != null) {
      assertThat(response.opcode()).isEqualTo(WebSocketClient.CLOSE);
      assertThat(client.read()).isNull();
    }
  }

  @EachVersion
  @Conforms({"MQTT-6.0.0-2", "v3:MQTT-6.0.0-2"})
  void a_packet_may_be_spread_over_frames(ProtocolVersion version) throws IOException {
    WebSocketClient client = handshake("mqtt");

    for (byte b : connect(version)) {
      client.write(WebSocketClient.BINARY, true, new byte[] {b});
    }

    WebSocketClient.Frame response = Objects.requireNonNull(client.read(), "an answer");
    assertThat(response.opcode()).isEqualTo(WebSocketClient.BINARY);
    assertThat(response.data()[0]).isEqualTo((byte) 0x20);
  }

  @EachVersion
  @Conforms({"MQTT-6.0.0-2", "v3:MQTT-6.0.0-2"})
  void a_websocket_message_may_be_fragmented_anywhere(ProtocolVersion version) throws IOException {
    WebSocketClient client = handshake("mqtt");
    byte[] bytes = connect(version);

    for (int i = 0; i < bytes.length; i++) {
      client.write(
          i == 0 ? WebSocketClient.BINARY : WebSocketClient.CONTINUATION,
          i == bytes.length - 1,
          new byte[] {bytes[i]});
    }

    WebSocketClient.Frame response = Objects.requireNonNull(client.read(), "an answer");
    assertThat(response.data()[0]).isEqualTo((byte) 0x20);
  }

  @EachVersion
  @Conforms({"MQTT-6.0.0-2", "v3:MQTT-6.0.0-2"})
  void a_frame_may_hold_several_packets(ProtocolVersion version) throws IOException {
    MqttSocket socket =
        clients.over(
            Link.tcp(relais.webSocket()).webSocket(host(), "/mqtt", List.of("mqtt")), version);
    byte[] all = new Bytes().raw(connect(version)).raw("c0 00 c0 00").toArray();

    socket.send(all);

    socket.expect(Packet.Connack.class);
    socket.expect(Packet.Pingresp.class);
    socket.expect(Packet.Pingresp.class);
  }

  @Test
  @Conforms({"MQTT-6.0.0-4", "v3:MQTT-6.0.0-4"})
  void the_subprotocol_mqtt_is_selected() throws IOException {
    assertThat(handshake("mqtt").subprotocol()).isEqualTo("mqtt");
    assertThat(handshake("other", "mqtt").subprotocol()).isEqualTo("mqtt");
  }

  @Test
  @Conforms({"MQTT-6.0.0-3", "v3:MQTT-6.0.0-3"})
  void a_handshake_without_a_known_subprotocol_is_refused() {
    assertThatThrownBy(() -> handshake())
        .isInstanceOf(WebSocketClient.HandshakeRefusedException.class);
    assertThatThrownBy(() -> handshake("other"))
        .isInstanceOf(WebSocketClient.HandshakeRefusedException.class);
  }

  @Test
  @Conforms("MQIsdp-18")
  void the_subprotocol_of_3_1_is_selected_as_well() throws IOException {
    assertThat(handshake("mqttv3.1").subprotocol()).isEqualTo("mqttv3.1");
    assertThat(handshake("mqttv3.1", "mqtt").subprotocol()).isIn("mqtt", "mqttv3.1");
    MqttSocket socket =
        clients.over(
            Link.tcp(relais.webSocket()).webSocket(host(), "/mqtt", List.of("mqttv3.1")), MQTT_3_1);
    socket.connect(clients.id());
  }

  @Test
  @Conforms({"MQTT-6.0.0-2", "v3:MQTT-6.0.0-2"})
  void a_large_message_is_delivered_regardless_of_framing() throws IOException {
    String topic = clients.topic();
    String large = "x".repeat(500_000);
    MqttSocket subscriber = connected(MQTT_3_1_1);
    subscriber.subscribe(topic, 1);

    connected(MQTT_5).publish(topic, large, 1);

    assertThat(text(subscriber.receive())).isEqualTo(large);
  }
}
