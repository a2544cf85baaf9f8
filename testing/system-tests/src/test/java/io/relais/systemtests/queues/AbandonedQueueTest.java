package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AbandonedQueueTest {
  private static final String PADDING = " ".repeat(20_000);

  @ParameterizedTest
  @ValueSource(strings = {"persisted", "received"})
  void a_full_queue_refuses_only_its_own_messages_and_loses_none(String level) {
    try (var relais =
        EmbeddedRelais.start(
            "limits.store-bytes=1MiB", "limits.queue-messages=5", "mqtt.acknowledge=" + level)) {
      Clients clients = relais.clients();
      connect(clients, "abandoned").subscribe("a", 1).disconnect();
      MqttSocket small = connect(clients, "small").subscribe("b", 1);
      MqttSocket publisher = clients.connected(MQTT_5);

      int accepted = fill(publisher, "a");

      assertThat(accepted).isBetween(40, 43);
      clients.connected(MQTT_3_1_1).sendPublish("a", "refused", 1, 1).expectClosed();
      MqttSocket live = clients.connected(MQTT_5).subscribe("a", 0);
      publisher.publish("a", "flows", 0);
      assertThat(MqttSocket.text(live.receive())).isEqualTo("flows");
      publisher.publish("b", "flows", 1);
      assertThat(MqttSocket.text(small.receive())).isEqualTo("flows");
      MqttSocket back = connect(clients, "abandoned");
      for (int i = 0; i < accepted; i++) {
        assertThat(MqttSocket.text(back.receive())).isEqualTo(i + PADDING);
      }
      back.subscribe("other", 1); // waits until the store has the acknowledgements
      publisher.publish("a", "resumes", 1);
      assertThat(MqttSocket.text(back.receive())).isEqualTo("resumes");
    }
  }

  @Test
  void the_queue_of_a_tenant_is_full_at_its_limit_whoever_publishes() throws Exception {
    try (var relais =
        EmbeddedRelais.start(
            "listeners.2.name=acme",
            "listeners.2.bind=127.0.0.1:0",
            "tenants.acme.listeners=acme",
            "tenants.acme.stored-bytes=70000",
            "mqtt.acknowledge=received")) {
      MqttSocket device = relais.clients().over(Link.tcp(relais.listener(2)), MQTT_5);
      device.connect("device", Connecting::persistent);
      device.subscribe("a", 1).disconnect();

      assertThat(fill(relais.clients().connected(MQTT_5), "acme/a")).isEqualTo(3);
    }
  }

  /// @return the number of messages before the first refusal
  private static int fill(MqttSocket publisher, String topic) {
    for (int i = 0; i < 1_000; i++) {
      ReasonCode reason =
          publisher.sendPublish(topic, i + PADDING, 1, 1).expect(Packet.Puback.class).reason();
      if (reason.isError()) {
        assertThat(reason).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        return i;
      }
    }
    throw new AssertionError("No message was refused");
  }

  private static MqttSocket connect(Clients clients, String clientId) {
    MqttSocket client = clients.open(MQTT_5);
    client.connect(clientId, Connecting::persistent);
    return client;
  }
}
