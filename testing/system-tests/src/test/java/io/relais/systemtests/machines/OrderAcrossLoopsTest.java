package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.storage.Message;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that clients on different event loops see the same message order as they would on a
/// single loop. Consecutive connections are assigned to different loops.
@Tag("faults")
class OrderAcrossLoopsTest {
  private static final int LOOPS = 3;
  private static final int BURSTS = 20;
  private static final int TOPICS_PER_BURST = 25;
  private static final int TRIES = 1_000;
  private static final String END = "state/end";

  @RegisterExtension
  final EmbeddedRelais relais =
      EmbeddedRelais.start("threads.loops=" + LOOPS, "mqtt.shared-subscription-policy=hash-topic");

  private MqttSocket client() {
    return relais.clients().connected(MQTT_5).timeout(Duration.ofSeconds(30));
  }

  private List<MqttSocket> oneOnEachLoop(String filter) {
    return Stream.generate(() -> client().subscribe(filter, 0)).limit(LOOPS).toList();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "0, 1", "2, 2", "0, 2", "2, 1"})
  void the_last_retained_value_of_every_subscriber_is_the_stored_one(int qosOfA, int qosOfB) {
    List<MqttSocket> subscribers = oneOnEachLoop("state/+");
    var together = new Phaser(2);
    MqttSocket a = client();
    MqttSocket b = client();
    int topics = BURSTS * TOPICS_PER_BURST;

    var other =
        CompletableFuture.runAsync(
            () -> retain(a, "a", qosOfA, together), Thread.ofPlatform()::start);
    retain(b, "b", qosOfB, together);
    other.join();

    assertLastValuesAreStored(subscribers, topics);
  }

  @Test
  void a_value_from_the_api_does_not_hide_a_newer_retained_value() {
    List<MqttSocket> subscribers = oneOnEachLoop("state/+");
    MqttSocket publisher = client();

    for (int i = 0; i < TRIES; i++) {
      var sent =
          relais
              .administration()
              .messages()
              .publish(Message.of("state/" + i, "api".getBytes(UTF_8), 0, true));
      publisher.publishRetained("state/" + i, "client", 0);
      sent.join();
    }
    publisher.publishRetained("stored", "", 2);

    assertLastValuesAreStored(subscribers, TRIES);
  }

  /// Covers a race in a `$queue` subscription: one subscriber frees an in-flight slot on its own
  /// event loop while the broker is searching the queue for messages for the other subscribers.
  @Test
  void a_member_that_takes_one_message_at_a_time_gets_each_topic_in_order() {
    for (int loop = 0; loop < LOOPS; loop++) {
      String topic = "jobs/" + loop;
      MqttSocket member = relais.clients().open(MQTT_5).timeout(Duration.ofSeconds(30));
      member.connect("member" + loop, options -> options.property(Property.RECEIVE_MAXIMUM, 1));
      member.subscribe("$queue/q/" + topic, 1);
      MqttSocket publisher = client();

      var publishing =
          CompletableFuture.runAsync(
              () -> publisher.publishNumbers(topic, 0, 3 * TRIES), Thread.ofPlatform()::start);

      for (int i = 0; i < 3 * TRIES; i++) {
        assertThat(text(member.receive())).isEqualTo("" + i);
      }
      publishing.join();
    }
  }

  private void assertLastValuesAreStored(List<MqttSocket> subscribers, int topics) {
    MqttSocket reader = client().subscribe("state/+", 0);
    Map<String, String> stored = new HashMap<>();
    while (stored.size() < topics) {
      Packet.Publish message = reader.expectPublish();
      stored.put(message.topic(), text(message));
    }
    reader.publish(END, "", 0);
    for (MqttSocket subscriber : subscribers) {
      assertThat(lastValues(subscriber)).isEqualTo(stored);
    }
  }

  private static void retain(MqttSocket publisher, String value, int qos, Phaser together) {
    try {
      for (int burst = 0; burst < BURSTS; burst++) {
        List<Packet.Publish> messages = new ArrayList<>();
        for (int i = 0; i < TOPICS_PER_BURST; i++) {
          String topic = "state/" + (burst * TOPICS_PER_BURST + i);
          int packetId = qos == 0 ? 0 : publisher.nextPacketId();
          messages.add(
              new Packet.Publish(
                  false, qos, true, topic, packetId, Properties.NONE, value.getBytes(UTF_8)));
        }
        together.arriveAndAwaitAdvance();
        publisher.sendTogether(messages.toArray(Packet[]::new));
        if (qos == 1) {
          messages.forEach(message -> publisher.expectAck(PacketType.PUBACK, message.packetId()));
        } else if (qos == 2) {
          messages.forEach(message -> publisher.expectAck(PacketType.PUBREC, message.packetId()));
          messages.forEach(message -> publisher.sendPubrel(message.packetId()));
          messages.forEach(message -> publisher.expectAck(PacketType.PUBCOMP, message.packetId()));
        }
      }
      publisher.publishRetained("stored", "", 2);
    } finally {
      together.arriveAndDeregister();
    }
  }

  private static Map<String, String> lastValues(MqttSocket subscriber) {
    Map<String, String> values = new HashMap<>();
    Packet.Publish message = subscriber.expectPublish();
    while (!message.topic().equals(END)) {
      values.put(message.topic(), text(message));
      message = subscriber.expectPublish();
    }
    return values;
  }

  @Test
  void retained_and_plain_messages_of_a_publisher_stay_in_order_on_every_loop() {
    List<MqttSocket> subscribers = oneOnEachLoop("t");

    client()
        .sendTogether(
            IntStream.range(0, TRIES)
                .mapToObj(
                    i ->
                        new Packet.Publish(
                            false,
                            0,
                            i % 7 == 3,
                            "t",
                            0,
                            Properties.NONE,
                            ("" + i).getBytes(UTF_8)))
                .toArray(Packet[]::new));

    subscribers.forEach(subscriber -> expectNumbers(subscriber, TRIES));
  }

  private static void expectNumbers(MqttSocket subscriber, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(text(subscriber.expectPublish())).isEqualTo("" + i);
    }
  }

  /// If `isFirstStored` is set, the first message is retained and has QoS 2. Such a message is
  /// delivered only after it is stored, and the second message must still not overtake it.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_message_does_not_overtake_one_that_was_acknowledged_before_it_was_published(
      boolean isFirstStored) {
    List<MqttSocket> subscribers = oneOnEachLoop("t");
    MqttSocket first = client();
    MqttSocket second = client();

    for (int i = 0; i < 2 * TRIES; i += 2) {
      if (isFirstStored) {
        first.publishRetained("t", "" + i, 2);
      } else {
        first.publish("t", "" + i, 1);
      }
      second.publish("t", "" + (i + 1), 1);
    }

    subscribers.forEach(subscriber -> expectNumbers(subscriber, 2 * TRIES));
  }

  @Test
  void a_reply_does_not_overtake_its_request() {
    List<MqttSocket> observers = oneOnEachLoop("call/+");
    MqttSocket responder = client().subscribe("call/request", 0);
    MqttSocket requester = client().subscribe("call/reply", 0);

    for (int i = 0; i < 2 * TRIES; i += 2) {
      requester.publish("call/request", "" + i, 0);
      responder.expectPublish();
      responder.publish("call/reply", "" + (i + 1), 0);
      requester.expectPublish();
    }

    observers.forEach(observer -> expectNumbers(observer, 2 * TRIES));
  }
}
