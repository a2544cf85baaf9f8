package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.InFlightMessages;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/// Publishes numbered messages at QoS 1 and 2. After a reconnect, it resends the unacknowledged
/// messages, as MQTT requires.
///
/// Owner: the publisher's thread.
final class Publisher {
  private static final int WINDOW_MIN = 16;

  private record Message(String topic, int number) {}

  private final Client client;
  private final String prefix;
  private final DoubleSupplier perSecond;
  private final int window;
  private final InFlightMessages<Message> inFlight = new InFlightMessages<>();
  private final int[] lastNumbers = new int[3]; // last message number per QoS

  /// @param prefix the prefix of the publisher's two topics. If it is [Topics#RETAINED], the
  ///   messages are retained
  /// @param perSecond supplies the publish rate. The rate must never rise above its initial value,
  ///   because the constructor sizes the in-flight window from that value
  Publisher(Client client, String prefix, DoubleSupplier perSecond) {
    this.client = client;
    this.prefix = prefix;
    this.perSecond = perSecond;
    this.window = window(perSecond.getAsDouble());
  }

  static int window(double perSecond) {
    return Math.max(WINDOW_MIN, (int) (perSecond / 4));
  }

  void visit() throws IOException {
    try (Connection connection = client.resume()) {
      inFlight.resend(this::onRepublish, connection::send);
      long disconnectNanos = Client.randomDisconnectNanos();
      long next = System.nanoTime();
      long lastAckNanos = next;
      for (long now = next; now < disconnectNanos; now = System.nanoTime()) {
        if (inFlight.size() == 0) {
          lastAckNanos = now;
        } else if (now - lastAckNanos > Connection.RESPONSE_TIMEOUT.toNanos()) {
          throw new IOException(connection.node() + " does not acknowledge");
        }
        if (now >= next) {
          long pauseNanos = (long) (1e9 / perSecond.getAsDouble());
          next = Math.max(next + pauseNanos, now - window * pauseNanos);
          if (inFlight.size() < window) {
            publish(connection);
          }
        }
        Packet ack = connection.receive(next);
        if (ack != null) {
          if (!inFlight.acknowledge(ack, this::onResult, connection::send)) {
            throw connection.unexpected(ack);
          }
          lastAckNanos = System.nanoTime();
        }
      }
    }
  }

  private void publish(Connection connection) throws IOException {
    int qos = 1 + ThreadLocalRandom.current().nextInt(2);
    var message = new Message(prefix + "q" + qos, ++lastNumbers[qos]);
    // Cycle through only a few packet IDs. If a node wrongly remembers a completed ID, it then
    // quickly mistakes a new message for a duplicate, which exposes the bug.
    int packetId = inFlight.nextPacketId(2 * window);
    boolean retain = prefix.equals(Topics.RETAINED);
    byte[] payload = Topics.payload(message.topic, message.number);
    var packet =
        new Packet.Publish(false, qos, retain, message.topic, packetId, Properties.NONE, payload);
    inFlight.add(packet, message);
    client.record(Kind.SENT, message.number, message.topic);
    connection.send(packet);
  }

  private void onRepublish(Message message) {
    if (client.version().isV5()) {
      client.record(Kind.REPEATED, message.number, message.topic);
    }
  }

  private void onResult(Message message, ReasonCode reason) {
    client.record(reason.isError() ? Kind.REFUSED : Kind.ACKED, message.number, message.topic);
  }
}
