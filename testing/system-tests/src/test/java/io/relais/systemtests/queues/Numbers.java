package io.relais.systemtests.queues;

import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.MqttSocket;

/// Publishes and expects messages whose payloads are consecutive numbers.
final class Numbers {
  private Numbers() {}

  /// Publishes the numbers from `from` up to, but not including, `below`. If `qos` is 0, every 50th
  /// message and the last one use QoS 1, so all messages are stored when this method returns.
  static void publish(MqttSocket publisher, String topic, int from, int below, int qos) {
    for (int i = from; i < below; i++) {
      publisher.publish(
          topic, Integer.toString(i), qos == 0 && (i % 50 == 0 || i == below - 1) ? 1 : qos);
    }
  }

  /// Expects the messages in order, and acknowledges each one.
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

  static ReasonCode subackReason(MqttSocket client, String filter, int qos) {
    return client
        .suback(Properties.NONE, MqttSocket.subscription(filter, qos))
        .reasons()
        .getFirst();
  }
}
