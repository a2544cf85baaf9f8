package io.relais.systemtests.queues;

import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.MqttSocket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullCleanSessionTest {
  @RegisterExtension
  static final EmbeddedRelais relais =
      EmbeddedRelais.start("limits.queue-messages=5", "limits.max-inflight=1");

  @ParameterizedTest
  @CsvSource({"MQTT_5, 1", "MQTT_5, 2", "MQTT_3_1_1, 1", "MQTT_3_1, 2"})
  void the_client_gets_its_messages_without_a_gap_and_is_then_disconnected(
      ProtocolVersion version, int qos) {
    String topic = relais.clients().topic();
    MqttSocket subscriber = relais.clients().connected(version).subscribe(topic, qos);
    MqttSocket witness = relais.clients().connected(version).subscribe(topic, qos);
    MqttSocket publisher = relais.clients().connected(version);

    for (int i = 0; i < 20; i++) {
      publisher.publish(topic, String.valueOf(i), qos);
      assertThat(text(witness.receive())).isEqualTo(String.valueOf(i));
    }

    IntStream.range(0, 6)
        .forEach(i -> assertThat(text(subscriber.receive())).isEqualTo(String.valueOf(i)));
    assertThat(subscriber.expectRefused(ReasonCode.QUOTA_EXCEEDED))
        .isEqualTo(version.isV5() ? ReasonCode.QUOTA_EXCEEDED : null);
  }
}
