package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import java.io.IOException;
import java.util.List;

/// A publisher and a subscriber with clean sessions, whose QoS 1 messages travel over the direct
/// links between nodes. Some messages are retained, and retained messages go through the replicated
/// log instead, so this tests the message order across both paths.
///
/// Owner: the pair's thread.
final class Pair {
  private static final long MESSAGE_INTERVAL_NANOS = 50_000_000;
  private static final int RETAINED_EACH = 50;
  private static final int MESSAGES = 600;

  private final Client client;
  private int visits;

  /// @param client a client that uses MQTT 3.1.1. In that version, once the broker has rejected a
  ///   publish, it delivers no later message from that connection, so the subscriber must never see
  ///   a gap
  Pair(Client client) {
    this.client = client;
  }

  void visit() throws IOException {
    String topic = Topics.PAIRS + ++visits;
    try (Connection publisher = client.connect(client.connecting(client.name() + "-from"));
        Connection subscriber = client.connect(client.connecting(client.name() + "-to"))) {
      subscriber.subscribe(1, List.of(topic));
      if (!(subscriber.read(Connection.RESPONSE_TIMEOUT.toNanos()) instanceof Packet.Suback)) {
        throw new IOException(subscriber.node() + " sends no Suback");
      }
      client.record(Kind.FOLLOWED, 0, topic);
      for (int number = 1; number <= MESSAGES; number++) {
        boolean retain = number % RETAINED_EACH == 0;
        byte[] payload = Topics.payload(topic, number);
        publisher.send(
            new Packet.Publish(false, 1, retain, topic, number, Properties.NONE, payload));
        receive(subscriber, System.nanoTime() + MESSAGE_INTERVAL_NANOS);
        publisher.receive(System.nanoTime());
      }
    }
  }

  private void receive(Connection subscriber, long untilNanos) throws IOException {
    while (subscriber.receive(untilNanos) instanceof Packet.Publish message) {
      client.record(
          Kind.FOLLOWED, Topics.number(message.topic(), message.payload()), message.topic());
      subscriber.send(new Packet.Puback(message.packetId(), ReasonCode.SUCCESS, Properties.NONE));
    }
  }
}
