package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.publishing;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Property;
import io.relais.testkit.AgainstBroker;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the order of messages with different QoS levels, which MQTT does not specify but
/// applications rely on.
@AgainstBroker
class MessageOrderTest {
  @Test
  void qos_0_follows_the_stored_message_that_its_publisher_sent_before(Clients clients) {
    String topic = clients.topic();
    MqttSocket subscriber =
        clients.connected(MQTT_3_1_1, Connecting::persistent).subscribe(topic + "/+", 1);
    MqttSocket publisher = clients.connected(MQTT_3_1_1);

    for (int id = 1; id <= 5; id++) {
      publisher.sendTogether(
          publishing(topic + "/NDEATH", "death", 1, id),
          publishing(topic + "/NBIRTH", "birth", 0, 0));

      assertThat(text(subscriber.receive())).isEqualTo("death");
      assertThat(text(subscriber.receive())).isEqualTo("birth");
      publisher.expectAck(PacketType.PUBACK, id);
    }
  }

  @Test
  void qos_0_that_waits_for_the_store_survives_the_end_of_its_connection(Clients clients) {
    String topic = clients.topic();
    MqttSocket subscriber =
        clients.connected(MQTT_3_1_1, Connecting::persistent).subscribe(topic, 1);
    MqttSocket publisher = clients.connected(MQTT_3_1_1);

    publisher.sendTogether(publishing(topic, "first", 1, 1), publishing(topic, "last", 0, 0));
    publisher.cut();

    assertThat(text(subscriber.receive())).isEqualTo("first");
    assertThat(text(subscriber.receive())).isEqualTo("last");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_waiting_retained_value_does_not_follow_a_newer_one(boolean persistent, Clients clients) {
    String topic = clients.topic();
    MqttSocket publisher = clients.connected(MQTT_5);
    for (String device : new String[] {"a", "b", "c"}) {
      publisher.publishRetained(topic + "/" + device, device + " offline", 1);
    }
    MqttSocket subscriber =
        clients.connected(
            MQTT_5,
            options ->
                (persistent ? options.persistent() : options)
                    .property(Property.RECEIVE_MAXIMUM, 1));
    Packet.Publish fillsWindow = subscriber.subscribe(topic + "/+", 1).expectPublish();

    publisher.publishRetained(topic + "/b", "b online", 0);
    assertThat(text(subscriber.receive())).isEqualTo("b online");
    subscriber.sendPuback(fillsWindow.packetId());

    assertThat(text(subscriber.receive())).isEqualTo("c offline");
  }
}
