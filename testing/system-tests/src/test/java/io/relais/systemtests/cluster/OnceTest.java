package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that what happens once on a single node also happens only once in a cluster of three
/// nodes.
class OnceTest {
  @Test
  void events_and_delayed_messages_reach_each_node_once() {
    try (var cluster = new MemoryCluster(1);
        var clients = new Clients(cluster)) {
      List<MqttSocket> watchers =
          Stream.generate(() -> clients.connected(MQTT_5)).limit(3).toList();
      watchers.forEach(
          watcher -> watcher.subscribe("$events/client/connected", 0).subscribe("later", 1));

      MqttSocket publisher = clients.connected(MQTT_5).publish("$delayed/1/later", "x", 1);

      for (MqttSocket watcher : watchers) {
        assertThat(List.of(watcher.receive().topic(), watcher.receive().topic()))
            .containsExactlyInAnyOrder("$events/client/connected", "later");
        watcher.expectNothingFrom(publisher);
      }
    }
  }

  @Test
  void an_exclusive_filter_has_one_subscriber_and_is_released_on_unsubscribe() {
    try (var cluster = new MemoryCluster(1);
        var clients = new Clients(cluster)) {
      MqttSocket first = clients.connected(MQTT_5).subscribe("$exclusive/t", 0);
      MqttSocket second = clients.connected(MQTT_5);
      Packet.Subscription same = MqttSocket.subscription("$exclusive/t", 0);

      assertThat(second.suback(Properties.NONE, same).reasons())
          .containsExactly(ReasonCode.QUOTA_EXCEEDED);
      first.unsubscribe("$exclusive/t");
      assertThat(second.suback(Properties.NONE, same).reasons())
          .containsExactly(ReasonCode.granted(0));
    }
  }

  @Test
  void a_topic_goes_to_the_same_member_from_every_node() {
    try (var cluster = new MemoryCluster(1, "mqtt.shared-subscription-policy=hash-topic");
        var clients = new Clients(cluster)) {
      List<MqttSocket> members =
          Stream.generate(() -> clients.connected(MQTT_5).subscribe("$share/g/t", 0))
              .limit(3)
              .toList();

      members.forEach(member -> member.publish("t", "x", 0));

      await()
          .untilAsserted(
              () ->
                  assertThat(cluster.nodes)
                      .extracting(node -> node.count(Counter.PUBLISH_SENT))
                      .containsExactlyInAnyOrder(0L, 0L, 3L));
    }
  }

  @Test
  void the_rate_limit_of_an_address_is_shared_by_all_nodes() {
    try (var cluster = new MemoryCluster(1, "limits.rates.address.message-bytes=1000");
        var clients = new Clients(cluster)) {
      MqttSocket greedy = cluster.node(0).clients().connected(MQTT_5);
      MqttSocket modest = cluster.node(1).clients().connected(MQTT_5);

      greedy.publish("t", "x".repeat(60_000), 0);

      // `modest` sends ten small messages per second, far below the limit. It can only be throttled
      // because of what `greedy` sent to the other node from the same address.
      await()
          .until(
              () -> {
                modest.publish(clients.topic(), "", 0);
                return cluster.node(1).count(Counter.RATE_LIMITED_READS) > 0;
              });
    }
  }
}
