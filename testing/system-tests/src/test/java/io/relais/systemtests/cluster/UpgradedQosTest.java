package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the messages with `upgrade-qos` that are pending when their node loses its majority.
@Tag("cluster")
class UpgradedQosTest {
  private final MemoryCluster cluster =
      new MemoryCluster(
          1, "mqtt.topic-options.0.filter=t/#", "mqtt.topic-options.0.upgrade-qos=true");

  @AfterEach
  void close() {
    cluster.close();
  }

  private MqttSocket persistent(int node, String clientId) {
    MqttSocket client = cluster.node(node).clients().open(MQTT_5).timeout(Duration.ofSeconds(30));
    client.connect(clientId, Connecting::persistent);
    return client;
  }

  private static List<String> receive(MqttSocket subscriber, int count) {
    return Stream.generate(() -> text(subscriber.receive())).limit(count).toList();
  }

  @Test
  void persistent_sessions_get_each_message_once() {
    MqttSocket atQos0 = persistent(0, "qos0").subscribe("t/#", 0);
    MqttSocket atQos1 = persistent(0, "qos1").subscribe("t/#", 0).subscribe("t/+", 1);
    MqttSocket device = persistent(0, "device");

    cluster.log.lag("n1");
    device.publish("t/a", "1", 0).publish("t/a", "1", 0).publish("t/b", "2", 0);
    assertThat(receive(atQos0, 3)).containsExactly("1", "1", "2");
    cluster.log.heal("n1");
    assertThat(receive(atQos1, 3)).containsExactly("1", "1", "2");
    device.publish("t/b", "2", 1).publish("t/b", "last", 1);

    assertThat(receive(atQos0, 2)).containsExactly("2", "last");
    assertThat(receive(atQos1, 2)).containsExactly("2", "last");
  }

  @Test
  void a_retained_message_that_is_refused_later_reaches_this_node_and_holds_back_no_other() {
    MqttSocket here = persistent(0, "here").subscribe("t/state", 1);
    MqttSocket elsewhere = persistent(1, "elsewhere").subscribe("t/#", 1);
    MqttSocket device = persistent(0, "device");

    cluster.log.cutOff("n1");
    device.publishRetained("t/state", "old", 0);
    device.expectSilence(); // the next message goes into another log entry
    device.publish("t/reading", "1", 0);
    assertThat(receive(here, 1)).containsExactly("old");
    device.publishRetained("t/state", "without a majority", 0);
    assertThat(receive(here, 1)).containsExactly("without a majority");
    persistent(1, "device").publishRetained("t/state", "new", 1);
    cluster.log.heal("n1");

    assertThat(receive(elsewhere, 2)).containsExactly("new", "1");
  }
}
