package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.AgainstBroker;
import io.relais.testkit.Clients;
import io.relais.testkit.Conforms;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Tests Receive Maximum, which limits how many QoS 1 and 2 messages may be in flight at once.
@AgainstBroker
class FlowControlConformanceTest {
  private static UnaryOperator<Connecting> receiving(int receiveMaximum) {
    return options -> options.property(Property.RECEIVE_MAXIMUM, receiveMaximum);
  }

  /// Returns the connect options for a clean session and for a persistent session.
  private static List<UnaryOperator<Connecting>> bothKinds(int receiveMaximum) {
    return List.of(
        receiving(receiveMaximum),
        options -> receiving(receiveMaximum).apply(options).persistent());
  }

  @Test
  @Conforms({"MQTT-4.9.0-1", "MQTT-4.9.0-2", "MQTT-3.3.4-9"})
  void with_a_receive_maximum_of_1_messages_come_one_by_one(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(1)) {
      String topic = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 1);
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 5; i++) {
        publisher.publish(topic, "" + i, 1);
      }

      for (int i = 0; i < 5; i++) {
        Packet.Publish message = subscriber.expectPublish();
        assertThat(text(message)).isEqualTo("" + i);
        subscriber.expectSilence();
        subscriber.sendPuback(message.packetId());
      }
      subscriber.expectSilence();
    }
  }

  @Test
  @Conforms({"MQTT-4.9.0-2", "MQTT-3.3.4-9"})
  void a_full_window_lets_one_message_through_for_each_puback(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(2)) {
      String topic = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 1);
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 10; i++) {
        publisher.publish(topic, "" + i, 1);
      }

      Packet.Publish older = subscriber.expectPublish();
      Packet.Publish newer = subscriber.expectPublish();
      for (int i = 2; i < 10; i++) {
        subscriber.expectSilence();
        subscriber.sendPuback(older.packetId());
        older = newer;
        newer = subscriber.expectPublish();
        assertThat(text(newer)).isEqualTo("" + i);
      }
    }
  }

  @Test
  @Conforms("MQTT-4.9.0-2")
  void out_of_order_acks_also_free_in_flight_slots(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(3)) {
      String topic = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 1);
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 6; i++) {
        publisher.publish(topic, "" + i, 1);
      }
      subscriber.expectPublish();
      Packet.Publish second = subscriber.expectPublish();
      Packet.Publish third = subscriber.expectPublish();

      subscriber.sendPuback(third.packetId());
      assertThat(text(subscriber.expectPublish())).isEqualTo("3");
      subscriber.sendPuback(second.packetId());
      assertThat(text(subscriber.expectPublish())).isEqualTo("4");

      subscriber.expectSilence();
    }
  }

  @Test
  @Conforms({"MQTT-4.9.0-2", "MQTT-3.3.4-9"})
  void a_qos_2_message_holds_its_in_flight_slot_until_pubcomp(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(1)) {
      String topic = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 2);
      clients.connected(MQTT_5).publish(topic, "first", 2).publish(topic, "second", 2);
      Packet.Publish first = subscriber.expectPublish();

      subscriber.sendPubrec(first.packetId());
      subscriber.expectAck(PacketType.PUBREL, first.packetId());
      subscriber.expectSilence();
      subscriber.sendPubcomp(first.packetId());

      assertThat(text(subscriber.expectPublish())).isEqualTo("second");
    }
  }

  @Test
  @Conforms({"MQTT-4.9.0-2", "MQTT-4.3.3-4"})
  void a_pubrec_with_an_error_frees_the_slot_at_once(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(1)) {
      String topic = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 2);
      clients.connected(MQTT_5).publish(topic, "first", 2).publish(topic, "second", 2);
      Packet.Publish first = subscriber.expectPublish();

      subscriber.send(
          new Packet.Pubrec(first.packetId(), ReasonCode.QUOTA_EXCEEDED, Properties.NONE));

      assertThat(text(subscriber.expectPublish())).isEqualTo("second");
    }
  }

  @Test
  @Conforms({"MQTT-4.9.0-3", "MQTT-3.3.4-10"})
  void other_traffic_continues_while_the_window_is_full(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(1)) {
      String topic = clients.topic();
      String other = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 2);
      MqttSocket publisher = clients.connected(MQTT_5);
      publisher.publish(topic, "fills", 2).publish(topic, "waits", 2);
      Packet.Publish fills = subscriber.expectPublish();

      // the broker must still answer a ping while the client's Receive Maximum is reached
      subscriber.expectSilence();
      subscriber.subscribe(other, 0);
      publisher.publish(other, "qos 0", 0);
      assertThat(text(subscriber.expectPublish())).isEqualTo("qos 0");
      subscriber.unsubscribe(other);
      subscriber.publish(clients.topic(), "own", 1).publish(clients.topic(), "own", 2);
      subscriber.sendPubrec(fills.packetId());
      subscriber.expectAck(PacketType.PUBREL, fills.packetId());

      subscriber.expectSilence();
    }
  }

  @Test
  @Conforms({"MQTT-3.3.4-9", "MQTT-4.9.0-1"})
  void resent_messages_count_against_the_receive_maximum(Clients clients) {
    String topic = clients.topic();
    String id = clients.id();
    MqttSocket before = clients.open(MQTT_5);
    before.connect(id, Connecting::persistent);
    before.subscribe(topic, 1);
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int i = 0; i < 6; i++) {
      publisher.publish(topic, "" + i, 1);
    }
    for (int i = 0; i < 5; i++) {
      before.expectPublish();
    }
    before.cut();

    MqttSocket reconnected = clients.open(MQTT_5);
    reconnected.connect(id, options -> receiving(2).apply(options).persistent());

    for (int i = 0; i < 6; i += 2) {
      Packet.Publish first = reconnected.expectPublish();
      Packet.Publish second = reconnected.expectPublish();
      assertThat(text(first)).isEqualTo("" + i);
      assertThat(text(second)).isEqualTo("" + (i + 1));
      reconnected.expectSilence();
      reconnected.sendPuback(first.packetId()).sendPuback(second.packetId());
    }
    reconnected.expectSilence();
  }

  @Test
  @Conforms({"MQTT-4.9.0-1", "MQTT-2.2.1-4", "MQTT-4.3.2-1"})
  void in_flight_messages_have_distinct_packet_ids(Clients clients) {
    for (UnaryOperator<Connecting> kind : bothKinds(50)) {
      String topic = clients.topic();
      MqttSocket subscriber = clients.connected(MQTT_5, kind).subscribe(topic, 2);
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 60; i++) {
        publisher.publish(topic, "" + i, 1 + i % 2);
      }

      Set<Integer> ids = new HashSet<>();
      for (int i = 0; i < 50; i++) {
        ids.add(subscriber.expectPublish().packetId());
      }

      assertThat(ids).hasSize(50);
      subscriber.expectSilence();
    }
  }

  @Test
  @Conforms("MQTT-3.3.4-7")
  void pubcomp_frees_a_slot_for_the_publishing_client(Clients clients) {
    MqttSocket socket = clients.open(MQTT_5);
    int receiveMaximum =
        socket.connect(clients.id()).properties().intValue(Property.RECEIVE_MAXIMUM, 65_535);
    String topic = clients.topic();

    for (int i = 0; i < receiveMaximum + 10 && i < 3_000; i++) {
      int id = 1 + i % 10;
      socket.sendPublish(topic, "x", 2, id).sendPubrel(id);
    }

    for (int i = 0; i < receiveMaximum + 10 && i < 3_000; i++) {
      int id = 1 + i % 10;
      socket.expectAck(PacketType.PUBREC, id);
      socket.expectAck(PacketType.PUBCOMP, id);
    }
  }
}
