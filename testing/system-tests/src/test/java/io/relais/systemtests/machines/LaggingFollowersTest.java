package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.systemtests.machines.Nodes.Node;
import io.relais.systemtests.machines.Workload.Kind;
import io.relais.systemtests.machines.Workload.Messages;
import io.relais.systemtests.machines.Workload.Subscribers;
import io.relais.systemtests.machines.Workload.Transport;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests cluster nodes that lag behind the leader. The leader's cache cannot hold the log entries
/// that they need, so the leader must read these entries from its log while it handles new
/// messages.
@Tag("faults")
class LaggingFollowersTest {
  private static final int PAYLOAD_BYTES = 16 << 20;
  private static final int MISSED = 6;
  private static final Machine MACHINE = new Machine(4, 512, false, 3);

  private final Queue<MqttSocket> sockets = new ConcurrentLinkedQueue<>();
  private Nodes nodes;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    var workload =
        new Workload(
            Kind.RETAINED,
            new Messages(1, PAYLOAD_BYTES, 1, 1, false),
            new Subscribers(1, 0, 0, Transport.TCP, MQTT_5, false, false));
    nodes = new Nodes(new Scenario(MACHINE, workload, false), folder);
    nodes.start();
  }

  @AfterEach
  void stop() {
    sockets.forEach(MqttSocket::close);
    nodes.close();
  }

  @Test
  @Tag("release")
  void a_busy_leader_with_512_mib_sends_the_largest_entries_to_a_lagging_follower() {
    List<Node> followers = new ArrayList<>(nodes.all());
    Node leader =
        followers.stream()
            .filter(node -> node.metric("relais_cluster_leader ") == 1)
            .findFirst()
            .orElseThrow();
    followers.remove(leader);
    Node lagging = followers.getFirst();
    connect(leader, "reader", Connecting::persistent).subscribe("image/#", 1).disconnect();
    new Crowd(MACHINE, (clientId, options) -> connect(leader, clientId, options))
        .fillWaitingMessages();

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      signal("STOP", lagging);
      publish(leader, "missed", MISSED);
      signal("CONT", lagging);
      var fromLeader = CompletableFuture.runAsync(() -> publish(leader, "leader", 3), threads);
      publish(followers.getLast(), "follower", 3);
      fromLeader.join();

      MqttSocket reader = connect(lagging, "reader", Connecting::persistent);
      for (int i = 0; i < MISSED + 6; i++) {
        Packet.Publish message = reader.receive();
        assertThat(Arrays.mismatch(message.payload(), payloadOf(message.topic()))).isEqualTo(-1);
      }
    } finally {
      assertThat(nodes.output()).doesNotContain(" ERROR ", "OutOfMemoryError");
    }
  }

  private void publish(Node node, String clientId, int count) {
    MqttSocket publisher = connect(node, clientId, options -> options);
    for (int i = 0; i < count; i++) {
      String topic = "image/%s/%d".formatted(clientId, i);
      publisher
          .send(new Packet.Publish(false, 1, false, topic, 1, Properties.NONE, payloadOf(topic)))
          .expectAck(PacketType.PUBACK, 1);
    }
  }

  private static byte[] payloadOf(String topic) {
    byte[] payload = new byte[PAYLOAD_BYTES];
    Arrays.fill(payload, (byte) topic.hashCode());
    return payload;
  }

  private static void signal(String name, Node node) {
    Commands.run("kill", "-" + name, Long.toString(node.process().pid()));
  }

  private MqttSocket connect(Node node, String clientId, UnaryOperator<Connecting> options) {
    return node.connect(clientId, options, sockets::add);
  }
}
