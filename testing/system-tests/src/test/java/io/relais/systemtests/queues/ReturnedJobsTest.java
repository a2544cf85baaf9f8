package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member of a group without a queue leaves, and its jobs go to another member.
class ReturnedJobsTest {
  private static final String GROUP = "$share/g/jobs";

  private static MqttSocket hungWorker(Clients clients) {
    return clients
        .connected(MQTT_5, options -> options.property(Property.RECEIVE_MAXIMUM, 1))
        .subscribe(GROUP, 1);
  }

  @Test
  @Tag("release")
  void more_jobs_than_a_log_entry_holds_reach_a_member_on_another_node_in_order() {
    try (var cluster = new MemoryCluster(1)) {
      MqttSocket hung = hungWorker(cluster.node(0).clients());
      MqttSocket publisher = cluster.node(0).clients().connected(MQTT_5);
      for (int i = 0; i < 400; i++) {
        publisher.publish("jobs", i + " ".repeat(100_000), 1);
      }
      MqttSocket other =
          cluster
              .node(1)
              .clients()
              .connected(MQTT_5, Connecting::persistent)
              .timeout(Duration.ofSeconds(30))
              .subscribe(GROUP, 1);

      hung.cut();

      for (int i = 0; i < 400; i++) {
        assertThat(MqttSocket.text(other.receive()).strip()).isEqualTo(String.valueOf(i));
      }
    }
  }

  @Test
  void jobs_that_have_expired_are_dropped_but_a_new_job_with_expiry_0_is_delivered() {
    try (var relais = EmbeddedRelais.start()) {
      Properties atOnce = Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 0L).build();
      MqttSocket hung = hungWorker(relais.clients());
      MqttSocket publisher = relais.clients().connected(MQTT_5);
      publisher
          .publish("jobs", "sent", 1, false, atOnce)
          .publish("jobs", "waiting", 1, false, atOnce)
          .publish("jobs", "lasting", 1);
      assertThat(MqttSocket.text(hung.expectPublish())).isEqualTo("sent");
      MqttSocket other = relais.clients().connected(MQTT_5).subscribe(GROUP, 1);

      hung.cut();

      assertThat(MqttSocket.text(other.receive())).isEqualTo("lasting");
      await().until(() -> relais.count(Counter.DROPPED_EXPIRED) == 2);
    }
  }
}
