package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks that QoS 1 messages for clean-session subscribers on another node go over the direct link
/// between the nodes, with the same guarantees as through the replicated log. The publisher is on
/// n1, and the subscriber is on n2.
class CrossingTest {
  private static final String PROBE = "probe-";

  private final MemoryCluster cluster = new MemoryCluster(Long.getLong("relais.seed", 1));
  private final MqttSocket subscriber = connected(1, options -> options).subscribe("t", 1);
  private final MqttSocket publisher = connected(0, options -> options.will("t", "will", 1, false));

  private MqttSocket connected(int node, UnaryOperator<Connecting> customizer) {
    MqttSocket socket = cluster.node(node).clients().open(MQTT_5).timeout(Duration.ofSeconds(30));
    socket.connect(cluster.node(node).clients().id(), customizer);
    return socket;
  }

  @BeforeEach
  void awaitTheDirectPath() {
    await()
        .until(
            () -> {
              String payload = PROBE + UUID.randomUUID();
              publisher.publish("t", payload, 1);
              return !cluster.log.contains(payload);
            });
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /// Returns the payloads received up to and including `last`. Omits the warm-up messages that the
  /// test publishes until the nodes forward messages directly instead of through the replicated
  /// log.
  private static List<String> receivedUpTo(String last, MqttSocket socket) {
    List<String> all = new ArrayList<>();
    while (!all.contains(last)) {
      all.add(text(socket.receive()));
    }
    all.removeIf(payload -> payload.startsWith(PROBE));
    return all;
  }

  @Test
  void a_message_lost_on_a_broken_link_is_resent_through_the_log() {
    MqttSocket localSubscriber = connected(0, options -> options).subscribe("t", 1);
    CompletableFuture<Boolean> stall = cluster.bus.stall("n1", "n2");
    publisher.sendPublish("t", "lost", 1, 1_000);
    assertThat(text(localSubscriber.receive())).isEqualTo("lost");

    cluster.bus.cut("n1", "n2");
    stall.complete(true);
    cluster.bus.open("n1", "n2");
    publisher.sendPublish("t", "next", 1, 1_001);

    publisher.expectAck(PacketType.PUBACK, 1_000);
    assertThat(cluster.log.contains("lost")).isTrue();
    assertThat(receivedUpTo("next", subscriber)).containsExactly("lost", "next");
    assertThat(text(localSubscriber.receive())).isEqualTo("next");
  }

  @Test
  void a_frame_that_comes_late_does_not_repeat_an_old_message() {
    CompletableFuture<Boolean> stall = cluster.bus.stall("n1", "n2");
    publisher.publish("t", "on", 1).publish("t", "off", 1);

    stall.complete(true);
    awaitTheDirectPath();
    publisher.publish("t", "end", 1);

    assertThat(receivedUpTo("end", subscriber)).containsExactly("on", "off", "end");
  }

  @Test
  void a_retained_message_does_not_overtake_one_on_the_link() {
    CompletableFuture<Boolean> stall = cluster.bus.stall("n1", "n2");

    publisher.sendPublish("t", "first", 1, 1_000);
    byte[] payload = "second".getBytes(StandardCharsets.UTF_8);
    publisher.send(new Packet.Publish(false, 1, true, "t", 1_001, Properties.NONE, payload));

    assertThat(receivedUpTo("second", subscriber)).containsExactly("first", "second");
    publisher.expectAck(PacketType.PUBACK, 1_000);
    publisher.expectAck(PacketType.PUBACK, 1_001);
    stall.complete(true);
  }

  @Test
  void a_will_does_not_overtake_a_message_on_the_link() {
    MqttSocket localSubscriber = connected(0, options -> options).subscribe("t", 1);
    CompletableFuture<Boolean> stall = cluster.bus.stall("n1", "n2");
    publisher.sendPublish("t", "last", 1, 1_000);
    assertThat(text(localSubscriber.receive())).isEqualTo("last");

    publisher.cut();

    assertThat(receivedUpTo("will", subscriber)).containsExactly("last", "will");
    stall.complete(true);
  }

  @Test
  void a_message_does_not_overtake_one_that_a_lagging_node_has_not_applied() {
    cluster.log.lag("n2");
    publisher.publishRetained("t", "first", 1);

    publisher.publish("t", "second", 1);
    cluster.log.heal("n2");

    assertThat(receivedUpTo("second", subscriber)).containsExactly("first", "second");
  }
}
