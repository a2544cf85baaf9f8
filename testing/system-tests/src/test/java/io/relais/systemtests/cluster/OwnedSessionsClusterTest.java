package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Passwords;
import io.relais.storage.Command;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a session belongs to its user on all nodes.
@Tag("cluster")
class OwnedSessionsClusterTest {
  private static final String PASSWORD = "a long password";

  private final MemoryCluster cluster = new MemoryCluster(Long.getLong("relais.seed", 1));

  @BeforeEach
  void addUsers() {
    String hash = Passwords.hash(PASSWORD);
    for (int node = 0; node < 3; node++) { // each node has applied its own commands
      for (String name : List.of("ann", "bob")) {
        cluster.node(node).administration().submit(new Command.PutUser(name, hash)).join();
      }
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private MqttSocket open(int node) {
    return cluster.node(node).clients().open(MQTT_5).timeout(Duration.ofSeconds(30));
  }

  private static UnaryOperator<Connecting> as(String username, boolean isPersistent) {
    return c ->
        (isPersistent ? c.persistent().resuming() : c).username(username).password(PASSWORD);
  }

  private void assertRefused(MqttSocket socket) {
    assertThat(socket.expectRefused(Duration.ofSeconds(30), NOT_AUTHORIZED))
        .isEqualTo(NOT_AUTHORIZED);
  }

  @Test
  void a_node_that_has_not_applied_the_claim_yet_does_not_disconnect_the_owner() {
    MqttSocket watcher = open(0);
    watcher.connect("watcher");
    watcher.subscribe("t", 1);
    cluster.log.lag("n2");
    MqttSocket owner = open(0);
    owner.connect("device", c -> as("ann", true).apply(c).will("t", "will", 1, false));

    MqttSocket other = open(1).sendConnect("device", as("bob", false));
    await().until(() -> cluster.node(1).administration().clients().connectedCount() == 1);
    cluster.log.heal("n2");

    assertRefused(other);
    assertRefused(open(2).sendConnect("device", as("bob", true)));
    owner.publish("t", "alive", 1);
    assertThat(text(watcher.receive())).isEqualTo("alive");
    assertThat(open(1).connect("device", as("ann", true)).sessionPresent()).isTrue();
  }

  @Test
  void a_persistent_login_does_not_displace_a_clean_client_on_another_node() {
    MqttSocket device = open(0);
    device.connect("device", as("ann", false));

    assertRefused(open(1).sendConnect("device", as("bob", true)));

    device.publish("t", "alive", 1);
  }

  @Test
  void a_persistent_login_does_not_displace_an_anonymous_client_on_another_node() {
    UnaryOperator<Connecting> anonymous = c -> c.persistent().resuming();
    cluster.log.lag("n2");
    MqttSocket device = open(0);
    device.connect("device", anonymous);

    MqttSocket other = open(1).sendConnect("device", as("bob", true));
    await().until(() -> cluster.node(1).administration().clients().connectedCount() == 1);
    cluster.log.heal("n2");

    assertRefused(other);
    assertRefused(open(2).sendConnect("device", as("bob", true)));
    device.publish("t", "alive", 1);
    MqttSocket again = open(1);
    assertThat(again.connect("device", anonymous).sessionPresent()).isTrue();
    again.disconnect();
    assertThat(open(2).connect("device", as("ann", true)).sessionPresent()).isTrue();
  }

  @Test
  void a_release_applies_to_the_next_login_on_any_node() {
    for (int round = 0; round < 200; round++) {
      String id = "device" + round;
      MqttSocket device = open(round);
      device.connect(id, as("ann", true));
      device.disconnect();

      cluster.node(round).administration().submit(new Command.ReleaseSession(id)).join();

      assertThat(open(round + 1).connect(id, as("bob", true)).sessionPresent()).isTrue();
    }
  }
}
