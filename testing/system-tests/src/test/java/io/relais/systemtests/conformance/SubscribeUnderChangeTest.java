package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.QUOTA_EXCEEDED;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.testkit.AgainstBroker;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests subscribing during a concurrent change to the retained messages, the client's other
/// subscriptions, or its connection.
@AgainstBroker
class SubscribeUnderChangeTest {
  @Test
  void subscribing_while_a_retained_message_is_replaced_delivers_the_new_message_last(
      Clients clients) {
    MqttSocket publisher = clients.connected(MQTT_3_1_1);
    MqttSocket subscriber = clients.connected(MQTT_3_1_1);
    String end = clients.topic();
    subscriber.subscribe(end, 0);
    for (int round = 0; round < 200; round++) {
      String topic = clients.topic();
      publisher.publishRetained(topic, "old", 1);

      subscriber.sendSubscribe(1, topic, 0);
      publisher.publishRetained(topic, "new", 0);

      String last = "nothing";
      Packet got = subscriber.expectPacket();
      while (!(got instanceof Packet.Suback)) {
        last = text((Packet.Publish) got);
        got = subscriber.expectPacket();
      }
      publisher.publish(end, "end", 0);
      Packet.Publish message = subscriber.expectPublish();
      while (!message.topic().equals(end)) {
        last = text(message);
        message = subscriber.expectPublish();
      }
      assertThat(last).as("in round %d", round).isEqualTo("new");
    }
  }

  @Test
  void a_retained_message_that_is_published_after_the_suback_reaches_a_persistent_session_once(
      Clients clients) {
    MqttSocket publisher = clients.connected(MQTT_3_1_1);
    MqttSocket subscriber = clients.open(MQTT_3_1_1);
    subscriber.connect(clients.id(), Connecting::persistent);
    for (int round = 0; round < 100; round++) {
      String topic = clients.topic();
      subscriber.subscribe(topic, 1);

      publisher.publishRetained(topic, "new", 1);
      publisher.publish(topic, "end", 1);

      assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
          .as("in round %d", round)
          .containsExactly("new", "end");
    }
  }

  @Test
  void retained_messages_arrive_even_if_another_filter_is_unsubscribed_meanwhile(Clients clients) {
    String topic = clients.topic();
    MqttSocket publisher = clients.connected(MQTT_5);
    // more retained messages than the broker reads from the store at once
    for (int i = 0; i < 1_500; i++) {
      publisher.publishRetained(topic + "/many/" + i, "x", 0);
    }
    publisher.publishRetained(topic + "/one", "kept", 1);
    MqttSocket subscriber = clients.connected(MQTT_5);

    subscriber.sendTogether(
        new Packet.Subscribe(1, Properties.NONE, List.of(subscription(topic + "/many/+", 0))),
        new Packet.Subscribe(2, Properties.NONE, List.of(subscription(topic + "/one", 0))),
        new Packet.Unsubscribe(3, Properties.NONE, List.of(topic + "/many/+")));

    String last = "";
    // if the message never arrives, the read times out and the test fails
    while (!last.equals("kept")) {
      if (subscriber.expectPacket() instanceof Packet.Publish got) {
        last = text(got);
      }
    }
  }

  @Test
  void an_exclusive_filter_is_released_if_the_connection_drops_before_the_suback(Clients clients) {
    MqttSocket next = clients.connected(MQTT_5);
    for (int round = 0; round < 20; round++) {
      String filter = "$exclusive/" + clients.topic();
      MqttSocket leaves = clients.connected(MQTT_5);

      leaves.sendSubscribe(1, filter, 1);
      leaves.cut();

      await()
          .pollInterval(Duration.ofMillis(5))
          .untilAsserted(
              () ->
                  assertThat(next.suback(Properties.NONE, subscription(filter, 1)).reasons())
                      .doesNotContain(QUOTA_EXCEEDED));
    }
  }

  @Test
  void an_exclusive_filter_stays_with_the_client_that_took_its_session_over(Clients clients) {
    MqttSocket other = clients.connected(MQTT_5);
    for (int round = 0; round < 20; round++) {
      String filter = "$exclusive/" + clients.topic();
      String id = clients.id();
      MqttSocket before = clients.open(MQTT_5);
      before.connect(id);
      before.subscribe(filter, 1);

      MqttSocket after = clients.open(MQTT_5);
      after.connect(id);
      after.subscribe(filter, 1);

      assertThat(other.suback(Properties.NONE, subscription(filter, 1)).reasons())
          .as("in round %d", round)
          .containsExactly(QUOTA_EXCEEDED);
      after.disconnect();
    }
  }

  @Test
  void a_bridge_with_a_session_gets_no_echo_and_sees_retain_as_published(Clients clients) {
    String topic = clients.topic();
    String id = clients.id();
    MqttSocket bridge = clients.open(MQTT_3_1_1);
    bridge.connect(id, options -> options.bridge().persistent());
    bridge.subscribe(topic, 1);
    MqttSocket other = clients.connected(MQTT_3_1_1);

    bridge.publish(topic, "own", 1);
    bridge.expectNothingFrom(other);
    other.publishRetained(topic, "theirs", 1);
    Packet.Publish message = bridge.receive();
    bridge.disconnect();
    other.publishRetained(topic, "while away", 1);
    MqttSocket back = clients.open(MQTT_3_1_1);
    back.connect(id, options -> options.bridge().resuming());
    Packet.Publish missed = back.receive();

    assertThat(text(message)).isEqualTo("theirs");
    assertThat(message.retain()).isTrue();
    assertThat(text(missed)).isEqualTo("while away");
    assertThat(missed.retain()).isTrue();
  }
}
