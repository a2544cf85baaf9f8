package io.relais.systemtests.queues;

import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.MqttSocket;

/// Publishes and expects messages whose payloads count up.
final class Numbers {
  private Numbers() {}

  /// Mixes QoS 0 in, unless `qos` is above 0. All are stored when this returns.
  static void publish(MqttSocket publisher, String topic, int from, int below, int qos) {
    for (int i = from; i < below; i++) {
      publisher.publish(
          topic, Integer.toString(i), qos == 0 && (i % 50 == 0 || i == below - 1) ? 1 : qos);
    }
  }

  /// Acknowledges them too. They must come in order.
  static void expect(MqttSocket consumer, int from, int below) {
    int next = from;
    int unreleased = 0;
    while (next < below || unreleased > 0) {
      switch (consumer.expectPacket()) {
        case Packet.Publish message -> {
          assertThat(text(message)).isEqualTo(Integer.toString(next++));
          if (message.qos() == 1) {
            consumer.sendPuback(message.packetId());
          } else if (message.qos() == 2) {
            consumer.sendPubrec(message.packetId());
            unreleased++;
          }
        }
        case Packet.Pubrel release -> {
          consumer.sendPubcomp(release.packetId());
          unreleased--;
        }
        case Packet other ->
            throw new AssertionError("Expected message " + next + ", got " + other);
      }
    }
  }

  static ReasonCode answer(MqttSocket client, String filter, int qos) {
    return client
        .suback(Properties.NONE, MqttSocket.subscription(filter, qos))
        .reasons()
        .getFirst();
  }
}
