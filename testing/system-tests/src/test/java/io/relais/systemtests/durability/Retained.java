package io.relais.systemtests.durability;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A few topics whose retained messages are constantly changed by one publisher.
///
/// Owner: any thread; this class has no mutable state.
final class Retained {
  private static final int TOPICS = 4;
  private static final String FENCE = "retained-fence";

  private final Book book;
  private final History history;

  Retained(Book book, History history) {
    this.book = book;
    this.history = history;
  }

  /// Publishes the retained marker message. [#verify] subscribes to it last, so its arrival shows
  /// that all other retained messages have been read.
  void begin(Producer producer) {
    producer.publish("", FENCE, 1, true, Book::payload);
  }

  /// Publishes a retained message to a random topic.
  ///
  /// Each topic uses a fixed QoS, because mixing them would make the result unpredictable. After a
  /// reconnect, the broker applies resent QoS 1 messages again but not resent QoS 2 messages, so an
  /// older QoS 1 message could legitimately replace a newer QoS 2 message.
  ///
  /// @return the message's number, or 0 if the connection ended before the message was sent
  int publish(Producer producer, Random random) {
    int topic = random.nextInt(TOPICS);
    return producer.publish("", "r/" + topic, 1 + topic % 2, true, Retained::payload);
  }

  /// Every seventh payload is empty, which deletes the retained message.
  private static byte[] payload(String topic, int number) {
    return number % 7 == 0 ? new byte[0] : Book.payload(topic, number);
  }

  /// Checks that each retained message is either the last acknowledged one or one that was sent
  /// later. Must be called before any publisher reconnects.
  ///
  /// @return false if not all retained messages could be read
  boolean verify(InetSocketAddress to, Duration timeout) {
    Map<String, byte[]> found = new HashMap<>();
    CountDownLatch fence = new CountDownLatch(1);
    Endpoint reader =
        new Endpoint(
            "reader",
            history,
            to,
            ProtocolVersion.MQTT_5,
            packet -> {
              if (packet instanceof Packet.Publish message) {
                if (message.topic().equals(FENCE)) {
                  fence.countDown();
                } else {
                  found.put(message.topic(), message.payload());
                }
              }
            });
    boolean complete;
    try {
      complete =
          reader.connect(new Connecting(ProtocolVersion.MQTT_5, "reader")) != null
              && reader.request(subscribe(1, "r/#")) != null
              && reader.request(subscribe(2, FENCE)) != null
              && fence.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      complete = false;
    }
    reader.cut();
    reader.awaitEnd();
    if (!complete) {
      return false;
    }
    for (int i = 0; i < TOPICS; i++) {
      String topic = "r/" + i;
      byte[] actual = found.getOrDefault(topic, new byte[0]);
      int from = book.lastAcknowledged(topic);
      int upTo = book.sent(topic);
      boolean right = from == 0 && actual.length == 0;
      for (int number = Math.max(from, 1); number <= upTo; number++) {
        right |= Arrays.equals(actual, payload(topic, number));
      }
      if (!right) {
        history.violation(
            "retained: on %s is [%s], #%d was acknowledged last and #%d sent last"
                .formatted(topic, Book.head(actual), from, upTo));
      }
    }
    return true;
  }

  private static Packet.Subscribe subscribe(int packetId, String filter) {
    return new Packet.Subscribe(
        packetId, Properties.NONE, List.of(MqttSocket.subscription(filter, 0)));
  }
}
