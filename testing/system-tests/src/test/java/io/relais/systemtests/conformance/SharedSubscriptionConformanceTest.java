package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.MALFORMED_PACKET;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.AgainstBroker;
import io.relais.testkit.Clients;
import io.relais.testkit.Conforms;
import io.relais.testkit.EachVersion;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Shared subscriptions.
@AgainstBroker
class SharedSubscriptionConformanceTest {
  @EachVersion
  @Conforms({"MQTT-4.8.2-1", "v3:MQTT-7.0.0-2"})
  void each_message_goes_to_one_member(ProtocolVersion version, Clients clients) {
    String topic = clients.topic();
    MqttSocket first = clients.connected(version).subscribe("$share/g/" + topic, 0);
    MqttSocket second = clients.connected(version).subscribe("$share/g/" + topic, 0);
    MqttSocket alone = clients.connected(version).subscribe("$share/h/" + topic, 0);
    MqttSocket publisher = clients.connected(version);
    int count = 20;

    List<String> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sent.add(String.valueOf(i));
      publisher.publish(topic, String.valueOf(i), 0);
    }

    List<String> got = new ArrayList<>(untilMarker(first, publisher));
    got.addAll(untilMarker(second, publisher));
    assertThat(got).containsExactlyInAnyOrderElementsOf(sent);
    for (String expected : sent) {
      assertThat(text(alone.expectPublish())).isEqualTo(expected);
    }
  }

  /// Publishes a marker on a topic that is unique to the subscriber, and returns the payloads that
  /// arrive before the marker.
  private static List<String> untilMarker(MqttSocket subscriber, MqttSocket publisher) {
    String marker = "marker/" + System.nanoTime();
    subscriber.subscribe(marker, 0);
    publisher.publish(marker, "", 0);
    List<String> got = new ArrayList<>();
    for (Packet.Publish message = subscriber.receive();
        !message.topic().equals(marker);
        message = subscriber.receive()) {
      got.add(text(message));
    }
    return got;
  }

  @Test
  @Conforms({"MQTT-4.8.2-1", "MQTT-4.8.2-2"})
  void malformed_shared_filters_are_refused(Clients clients) {
    List<String> wrong =
        List.of(
            "$share//a",
            "$share/",
            "$share/g",
            "$share/g/",
            "$share/g+/a",
            "$share/g#/a",
            "$share/+/a",
            "$share/#");
    for (String filter : wrong) {
      MqttSocket socket = clients.connected(MQTT_5);

      socket.sendSubscribe(1, filter, 1);

      socket.expectRefused(MALFORMED_PACKET);
    }
  }

  @Test
  @Conforms("MQTT-4.8.2-3")
  void each_member_gets_at_most_its_own_qos(Clients clients) {
    String topic = clients.topic();
    MqttSocket atQos0 = clients.connected(MQTT_5).subscribe("$share/g/" + topic, 0);
    MqttSocket atQos2 = clients.connected(MQTT_5).subscribe("$share/g/" + topic, 2);
    MqttSocket publisher = clients.connected(MQTT_5);

    for (int i = 0; i < 10; i++) {
      publisher.publish(topic, "x", 2);
    }

    int seen = 0;
    for (MqttSocket member : List.of(atQos0, atQos2)) {
      String marker = clients.topic();
      member.subscribe(marker, 0);
      publisher.publish(marker, "", 0);
      for (Packet.Publish message = member.receive();
          !message.topic().equals(marker);
          message = member.receive()) {
        assertThat(message.qos()).isEqualTo(member == atQos0 ? 0 : 2);
        seen++;
      }
    }
    assertThat(seen).isEqualTo(10);
  }

  /// Two clients of a shared subscription, both with persistent sessions. The first message was
  /// delivered to `chosen`.
  private record Group(MqttSocket chosen, String chosenId, MqttSocket other, int packetId) {}

  private static Group group(Clients clients, String topic, long expirySeconds, int qos) {
    List<MqttSocket> members = new ArrayList<>();
    List<String> ids = List.of(clients.id(), clients.id());
    for (String id : ids) {
      MqttSocket member = clients.open(MQTT_5);
      member.connect(id, options -> options.resuming().sessionExpiry(expirySeconds));
      members.add(member.subscribe("$share/g/" + topic, 2));
    }
    clients.connected(MQTT_5).publish(topic, "once", qos);
    // Find the client that the broker chose for the message: it receives the message before its
    // PINGRESP.
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    for (int i = 0; System.nanoTime() < endNanos; i++) {
      MqttSocket member = members.get(i % 2);
      member.sendPing();
      if (member.expectPacket() instanceof Packet.Publish message) {
        member.expect(Packet.Pingresp.class);
        return new Group(member, ids.get(i % 2), members.get(1 - i % 2), message.packetId());
      }
    }
    throw new AssertionError("no member got the message");
  }

  @Test
  @Conforms("MQTT-4.8.2-4")
  void a_qos_2_delivery_is_finished_with_the_member_that_returns(Clients clients) {
    Group group = group(clients, clients.topic(), 600, 2);
    group.chosen.cut();

    group.other.expectSilence();
    MqttSocket back = clients.open(MQTT_5);
    back.connect(group.chosenId, options -> options.persistent());

    Packet.Publish repeated = back.expectPublish();
    assertThat(repeated.packetId()).isEqualTo(group.packetId);
    assertThat(repeated.dup()).isTrue();
    back.sendPubrec(repeated.packetId());
    back.expectAck(PacketType.PUBREL, repeated.packetId());
    back.sendPubcomp(repeated.packetId());
    group.other.expectSilence();
  }

  @Test
  @Conforms("MQTT-4.8.2-5")
  void a_qos_2_delivery_whose_member_ends_its_session_goes_to_nobody_else(Clients clients) {
    Group group = group(clients, clients.topic(), 0, 2);

    group.chosen.cut();
    MqttSocket again = clients.open(MQTT_5);
    again.connect(group.chosenId);

    group.other.expectNothingFrom(again);
  }

  @Test
  @Conforms("MQTT-4.8.2-6")
  void a_message_that_a_member_refuses_goes_to_nobody_else(Clients clients) {
    Group first = group(clients, clients.topic(), 600, 1);
    Group second = group(clients, clients.topic(), 600, 2);

    first.chosen.send(
        new Packet.Puback(
            first.packetId, ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, Properties.NONE));
    second.chosen.send(
        new Packet.Pubrec(
            second.packetId, ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, Properties.NONE));

    first.chosen.expectSilence();
    second.chosen.expectSilence();
    first.other.expectNothingFrom(first.chosen);
    second.other.expectNothingFrom(second.chosen);
  }

  @Test
  @Conforms({"MQTT-4.8.2-3", "MQTT-3.3.1-9"})
  void a_shared_subscription_gets_no_retained_messages(Clients clients) {
    String topic = clients.topic();
    MqttSocket publisher = clients.connected(MQTT_5).publishRetained(topic, "kept", 1);

    MqttSocket member = clients.connected(MQTT_5).subscribe("$share/g/" + topic, 1);

    member.expectNothingFrom(publisher);
  }
}
