package io.relais.testkit;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// A second tenant that uses the same client IDs and topics as one test. It has a persistent
/// session for each client ID and a retained message on each topic, so the test fails if its
/// clients are affected by the neighbour. [#close] fails if the neighbour was affected by the test.
///
/// Owner: the test thread. Limits: uses only the first [#NAMES_MAX] client IDs and topics.
final class Neighbour implements AutoCloseable {
  private static final int NAMES_MAX = 8;
  private static final String PAYLOAD = "from the neighbour";

  private final Supplier<Link> links;
  private final MqttSocket subscriber;
  private final List<MqttSocket> namesakes = new ArrayList<>();
  private final List<String> topics = new ArrayList<>();

  Neighbour(Supplier<Link> links, String subscriberId) {
    this.links = links;
    subscriber = new MqttSocket("the neighbour's subscriber", links.get(), MQTT_3_1_1);
    subscriber.connect(subscriberId, options -> options.keepAlive(0));
    subscriber.sendSubscribe(1, "#", 0);
    receiveOwnMessagesUntil(Packet.Suback.class);
  }

  void useClientId(String clientId) {
    if (namesakes.size() < NAMES_MAX) {
      var namesake = new MqttSocket("the neighbour's " + clientId, links.get(), MQTT_3_1_1);
      namesake.connect(clientId, options -> options.persistent().keepAlive(0));
      namesakes.add(namesake);
    }
  }

  void useTopic(String topic) {
    if (topics.size() < NAMES_MAX) {
      retain(topic, PAYLOAD);
      topics.add(topic);
    }
  }

  private void retain(String topic, String payload) {
    subscriber.send(
        new Packet.Publish(
            false, 1, true, topic, 1, Properties.NONE, payload.getBytes(StandardCharsets.UTF_8)));
    receiveOwnMessagesUntil(Packet.Puback.class);
  }

  /// Reads packets until `response` arrives, and skips the messages that any instance of this class
  /// has published. Concurrent tests each have an instance, and these share one tenant, so they
  /// receive each other's messages.
  private void receiveOwnMessagesUntil(Class<? extends Packet> response) {
    Packet next = subscriber.expectPacket();
    while (next instanceof Packet.Publish message) {
      assertThat(MqttSocket.text(message))
          .as("the message that the neighbour received on %s", message.topic())
          .isIn(PAYLOAD, "");
      next = subscriber.expectPacket();
    }
    assertThat(next).isInstanceOf(response);
  }

  @Override
  public void close() {
    try (subscriber) {
      namesakes.forEach(MqttSocket::expectSilence);
      topics.forEach(topic -> retain(topic, ""));
      subscriber.sendPing();
      receiveOwnMessagesUntil(Packet.Pingresp.class);
    } finally {
      namesakes.forEach(MqttSocket::close);
    }
  }
}
