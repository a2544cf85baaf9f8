package io.relais.broker.inbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.PublishView;
import io.relais.protocol.Sender;
import io.relais.storage.Outcome;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests when, and for how long, a message that is not stored must wait for the store to write an
/// earlier message of the same publisher.
class WriteWaitTest {
  private static final Outcome STORED = new Outcome.Appended(0, false, List.of());

  private final OneLoop node = new OneLoop();
  private final OneLoop.Connected publisher = node.connect("publisher");
  private Inbound inbound = publisher.inboundOnSingleNode();
  private int packetId;

  @AfterEach
  void close() {
    node.close();
  }

  private OneLoop.Connected subscriber(boolean persistent) throws MalformedPacket {
    var subscriber = node.connect("s", ProtocolVersion.MQTT_5, persistent, Properties.NONE);
    subscriber.subscribe("t", 0);
    return subscriber;
  }

  private void publishStored(int qos, String payload) throws MalformedPacket {
    publish(qos, true, payload);
  }

  private void publish(int qos, boolean retain, String payload) throws MalformedPacket {
    var packet =
        new Packet.Publish(
            false,
            qos,
            retain,
            "t",
            qos == 0 ? 0 : ++packetId,
            Properties.NONE,
            payload.getBytes(UTF_8));
    byte[] bytes = new byte[PacketEncoder.size(packet, ProtocolVersion.MQTT_5)];
    PacketEncoder.write(packet, ProtocolVersion.MQTT_5, bytes, 0);
    var view = new PublishView();
    PacketDecoder.publish(ProtocolVersion.MQTT_5, Sender.CLIENT, bytes, 0, bytes.length, view);
    inbound.accept(view);
  }

  private boolean isPaused() {
    return !publisher.connection.pauses.isEmpty();
  }

  @Test
  void qos_0_for_a_persistent_subscriber_waits_for_the_write() throws MalformedPacket {
    var subscriber = subscriber(true);
    publishStored(1, "death");
    publish(0, false, "birth");
    assertThat(subscriber.payloads()).isEmpty();
    assertThat(isPaused()).isTrue();

    node.lane.answer(STORED);

    assertThat(subscriber.payloads()).containsExactly("birth");
    assertThat(isPaused()).isFalse();
  }

  @Test
  void qos_0_does_not_wait_if_its_subscribers_already_have_the_earlier_message()
      throws MalformedPacket {
    var subscriber = subscriber(false);

    publishStored(1, "death");
    publish(0, false, "birth");

    assertThat(subscriber.payloads()).containsExactly("death", "birth");
  }

  @Test
  void a_retained_value_does_not_overtake_an_older_one_with_qos_2() throws MalformedPacket {
    var subscriber = subscriber(false);
    publishStored(2, "offline");
    publishStored(1, "online");

    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("offline", "online");
  }

  @Test
  void in_a_cluster_qos_0_waits_until_the_message_has_come_out_of_the_log() throws MalformedPacket {
    inbound = publisher.inboundInCluster();
    var subscriber = subscriber(false);
    publishStored(1, "death");
    publish(0, false, "birth");

    node.lane.answer(STORED);
    assertThat(subscriber.payloads()).isEmpty();
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("death", "birth");
  }

  @Test
  void a_stalled_store_delays_qos_0_only_once_and_for_one_second() throws MalformedPacket {
    var subscriber = subscriber(true);
    publishStored(1, "stalled");
    publish(0, false, "a");

    node.advanceTime(1_000);
    node.runTasks();
    assertThat(subscriber.payloads()).containsExactly("a");
    node.advanceTime(60_000);
    publish(0, false, "b");
    assertThat(subscriber.payloads()).containsExactly("b");

    node.lane.answer(STORED);
    publishStored(1, "next");
    publish(0, false, "c");
    assertThat(subscriber.payloads()).isEmpty();
  }

  @Test
  void waits_that_delay_no_further_write_never_use_up_the_allowance() throws MalformedPacket {
    subscriber(true);
    for (int round = 0; round < 100; round++) {
      publishStored(1, "a");
      publish(0, false, "b");
      assertThat(isPaused()).isTrue();
      node.advanceTime(50);
      node.lane.answer(STORED);
    }
  }

  @Test
  void a_busy_publisher_waits_for_a_twentieth_of_the_time() throws MalformedPacket {
    subscriber(true);
    publishStored(1, "a");
    long waitedMillis = 0;

    for (int write = 0; write < 6_000; write++) { // each write takes 10 ms
      publish(0, false, "b");
      node.advanceTime(10);
      if (isPaused()) {
        waitedMillis += 10;
        publisher.connection.onNextResume = () -> publishStored(1, "a");
        node.lane.answer(STORED);
      } else {
        node.lane.answer(STORED);
        publishStored(1, "a");
      }
    }

    assertThat(waitedMillis).isBetween(3_000L, 3_300L);
  }
}
