package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.publishing;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Message;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that a packet ID identifies one message from its PUBLISH to its last acknowledgement,
/// whatever happens to other messages in the meantime.
class PacketIdTest {
  private static final int IDS = 65_535;

  private volatile boolean mayPublish = true;

  private final Policy policy =
      new Policy() {
        @Override
        public Verdict mayConnect(Client client, Consumer<Verdict> later) {
          return Verdict.ALLOW;
        }

        @Override
        public Verdict mayPublish(
            Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
          return mayPublish ? Verdict.ALLOW : Verdict.DENY;
        }

        @Override
        public Verdict maySubscribe(
            Client client, String filter, int qos, Consumer<Verdict> later) {
          return Verdict.ALLOW;
        }
      };

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          List.of(), policy, "limits.queue-messages=3", "limits.queue-full=drop-oldest");

  private final Clients clients = relais.clients();
  private final String topic = clients.topic();

  @Test
  void an_id_in_flight_is_not_given_to_another_message_after_the_oldest_were_dropped() {
    String id = clients.id();
    MqttSocket slow = clients.open(MQTT_5);
    slow.connect(id, options -> options.persistent().property(Property.RECEIVE_MAXIMUM, 2));
    slow.subscribe(topic, 1);
    publish(0, 2);
    Packet.Publish first = slow.expectPublish();
    Packet.Publish second = slow.expectPublish();
    // Overflow the queue, so that only the last message stays in it. Packet IDs wrap around, so
    // that message would normally get the ID of `first`, which is still in flight.
    publish(2, IDS + 1);

    slow.sendPuback(second.packetId());

    Packet.Publish last = slow.expectPublish();

    assertThat(text(last)).isEqualTo("" + IDS);
    assertThat(last.packetId()).isNotEqualTo(first.packetId());

    slow.sendPuback(first.packetId()).disconnect();
    MqttSocket again = clients.open(MQTT_5);
    again.connect(id, options -> options.persistent());
    assertThat(again.expectPublish())
        .extracting(Packet.Publish::packetId, Packet.Publish::dup)
        .containsExactly(last.packetId(), true);
  }

  private void publish(int from, int to) {
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (int i = from; i < to; i++) {
      Message message = Message.of(topic, ("" + i).getBytes(UTF_8), 1, false);
      sent.add(relais.administration().messages().publish(message));
    }
    sent.forEach(CompletableFuture::join);
  }

  @Test
  void a_resent_message_that_was_accepted_is_acknowledged_even_if_it_would_now_be_refused() {
    MqttSocket subscriber = clients.connected(MQTT_5).subscribe(topic, 2);
    String id = clients.id();
    MqttSocket publisher = clients.open(MQTT_5);
    publisher.connect(id, options -> options.persistent());
    publisher.send(publishing(topic, "first", 2, 7));
    publisher.expectAck(PacketType.PUBREC, 7); // pretend that the client never received this PUBREC
    publisher.cut();
    mayPublish = false;

    MqttSocket again = clients.open(MQTT_5);
    again.connect(id, options -> options.resuming().persistent());
    again.send(
        new Packet.Publish(true, 2, false, topic, 7, Properties.NONE, "first".getBytes(UTF_8)));
    Packet.Pubrec answer = again.expect(Packet.Pubrec.class);
    again.sendPubrel(7).expectAck(PacketType.PUBCOMP, 7);
    mayPublish = true;
    again.send(publishing(topic, "second", 2, 7)).expectAck(PacketType.PUBREC, 7);

    assertThat(answer.reason()).isEqualTo(ReasonCode.SUCCESS);
    assertThat(text(subscriber.receive())).isEqualTo("first");
    assertThat(text(subscriber.receive())).isEqualTo("second");
  }
}
