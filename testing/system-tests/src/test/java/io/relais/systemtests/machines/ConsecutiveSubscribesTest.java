package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that SUBSCRIBE packets that arrive together share a single wait for the store, which
/// matters on a slow disk. If they do, all their SUBACKs precede the first retained message.
class ConsecutiveSubscribesTest {
  private static final int SUBSCRIPTIONS_MAX = 20;

  @RegisterExtension
  static final EmbeddedRelais RELAIS =
      EmbeddedRelais.start("limits.subscriptions=" + SUBSCRIPTIONS_MAX);

  private static Packet subscribe(int id, String filter, int qos) {
    return new Packet.Subscribe(
        id,
        Properties.builder().add(Property.SUBSCRIPTION_IDENTIFIER, id).build(),
        List.of(MqttSocket.subscription(filter, qos)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void each_packet_keeps_its_own_identifier_and_response(boolean isPersistent) {
    String prefix = RELAIS.clients().topic() + "/";
    MqttSocket publisher = RELAIS.clients().connected(MQTT_5);
    IntStream.rangeClosed(1, SUBSCRIPTIONS_MAX)
        .forEach(id -> publisher.publishRetained(prefix + id, "value", 1));
    MqttSocket client =
        RELAIS
            .clients()
            .connected(MQTT_5, options -> isPersistent ? options.persistent() : options);

    client.sendTogether(
        IntStream.rangeClosed(1, SUBSCRIPTIONS_MAX + 1)
            .mapToObj(id -> subscribe(id, prefix + id, 1))
            .toArray(Packet[]::new));

    for (int id = 1; id <= SUBSCRIPTIONS_MAX; id++) {
      assertThat(client.expect(Packet.Suback.class))
          .isEqualTo(new Packet.Suback(id, Properties.NONE, List.of(ReasonCode.granted(1))));
    }
    assertThat(client.expect(Packet.Suback.class).reasons())
        .containsExactly(ReasonCode.QUOTA_EXCEEDED);
    for (int id = 1; id <= SUBSCRIPTIONS_MAX; id++) {
      Packet.Publish value = client.receive();
      assertThat(value.topic()).isEqualTo(prefix + id);
      assertThat(value.properties().intValue(Property.SUBSCRIPTION_IDENTIFIER, 0)).isEqualTo(id);
    }
  }

  @Test
  void a_repeated_filter_replaces_its_subscription() {
    String topic = RELAIS.clients().topic();
    MqttSocket client = RELAIS.clients().connected(MQTT_5);

    client.sendTogether(subscribe(1, topic, 0), subscribe(2, topic, 1));

    assertThat(client.expect(Packet.Suback.class).packetId()).isEqualTo(1);
    assertThat(client.expect(Packet.Suback.class).packetId()).isEqualTo(2);
    RELAIS.clients().connected(MQTT_5).publish(topic, "value", 1);
    assertThat(client.receive().qos()).isEqualTo(1);
  }

  @Test
  void an_invalid_packet_ends_the_connection_after_the_earlier_responses() {
    String topic = RELAIS.clients().topic();
    MqttSocket client = RELAIS.clients().connected(MQTT_5);

    client.sendTogether(subscribe(1, topic, 0), subscribe(2, "a/#/b", 0));

    assertThat(client.expect(Packet.Suback.class).packetId()).isEqualTo(1);
    client.expectRefused(ReasonCode.MALFORMED_PACKET);
  }
}
