package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A plain subscription overflows the line of a slow subscriber. Messages that the subscriber gets
/// from the store must not be pushed out.
class FullLineTest {
  private static final int STORED = 40;

  @RegisterExtension
  final EmbeddedRelais relais =
      EmbeddedRelais.start("limits.queue-messages=200", "streams.s.filter=stored/#");

  @ParameterizedTest
  @CsvSource({
    "$queue/q/, true",
    "$queue/q/, false",
    "$share/g/, true",
    "$share/g/, false",
    "$replay/0s/, true",
    "$replay/0s/, false"
  })
  void stored_messages_arrive_without_a_gap(String prefix, boolean isPersistent) {
    // A persistent member gives the group a queue.
    relais
        .clients()
        .connected(MQTT_5, Connecting::persistent)
        .subscribe("$share/g/stored/#", 1)
        .disconnect();
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    MqttSocket worker =
        relais
            .clients()
            .connected(
                MQTT_5,
                options ->
                    (isPersistent ? options.persistent() : options)
                        .property(Property.RECEIVE_MAXIMUM, 2));
    worker.subscribe("plain", 1).subscribe(prefix + "stored/#", 1);
    IntStream.range(0, 20).forEach(_ -> publisher.publish("plain", "", 1));
    IntStream.range(0, STORED).forEach(i -> publisher.publish("stored/t", String.valueOf(i), 1));

    int next = 0;
    // Stay behind until the source has had a turn, of which most messages are still waiting.
    while (next == 0) {
      next += receive(worker, next);
      publisher.publish("plain", "", 1);
    }
    IntStream.range(0, 300).forEach(_ -> publisher.publish("plain", "", 1));

    while (next < STORED) {
      next += receive(worker, next);
    }
  }

  /// @return 1 for a message from the store, which must have the number `next`, and otherwise 0
  private static int receive(MqttSocket worker, int next) {
    Packet.Publish message = worker.expect(Packet.Publish.class);
    worker.sendPuback(message.packetId());
    if (message.topic().equals("plain")) {
      return 0;
    }
    assertThat(MqttSocket.text(message)).isEqualTo(String.valueOf(next));
    return 1;
  }
}
