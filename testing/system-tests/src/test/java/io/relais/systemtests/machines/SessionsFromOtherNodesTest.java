package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.machines.Nodes.Node;
import io.relais.systemtests.machines.Workload.Kind;
import io.relais.systemtests.machines.Workload.Messages;
import io.relais.systemtests.machines.Workload.Subscribers;
import io.relais.systemtests.machines.Workload.Transport;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class SessionsFromOtherNodesTest {
  private final List<MqttSocket> sockets = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void closeSockets() {
    sockets.forEach(MqttSocket::close);
  }

  @Test
  @Tag("release")
  void a_full_node_disconnects_its_large_clients_and_keeps_the_others() throws IOException {
    var machine = new Machine(4, 512, false, 3);
    var workload =
        new Workload(
            Kind.LIVE,
            new Messages(1, 1, 1, 1, false),
            new Subscribers(1, 0, 0, Transport.TCP, MQTT_5, true, true));
    try (var nodes = new Nodes(new Scenario(machine, workload, false), folder)) {
      nodes.start();
      Node full = nodes.of(0);
      MqttSocket usual = connect(full, "usual", options -> options).subscribe("usual", 1);
      fillWithLargeClients(full);

      new Crowd(machine, (id, options) -> connect(nodes.of(1), id, options)).fillSessions();

      connect(nodes.of(1), "publisher", options -> options).publish("usual", "arrives", 1);
      assertThat(MqttSocket.text(usual.receive())).isEqualTo("arrives");
      assertThat(full.metric("relais_crowded_out_clients_total")).isPositive();
    }
  }

  /// Uses topic aliases, which the other nodes do not hold.
  private void fillWithLargeClients(Node node) {
    for (int n = 0; node.metric("relais_clients_heap_bytes") < 95 << 20; n++) {
      MqttSocket client = connect(node, "large" + n, options -> options);
      for (int alias = 1; alias <= 10; alias++) {
        Properties properties = Properties.builder().add(Property.TOPIC_ALIAS, alias).build();
        client.send(
            new Packet.Publish(
                false, 1, false, n + "t".repeat(60_000), alias, properties, new byte[0]));
        assertThat(client.expect(Packet.Puback.class).reason().isError()).isFalse();
      }
    }
  }

  private MqttSocket connect(Node node, String clientId, UnaryOperator<Connecting> options) {
    return node.connect(clientId, options, sockets::add);
  }
}
