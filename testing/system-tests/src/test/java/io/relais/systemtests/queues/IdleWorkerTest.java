package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Jobs do not wait behind a busy worker while another worker is idle.
class IdleWorkerTest {
  private static final int JOBS = 20;

  @RegisterExtension static final EmbeddedRelais relais = EmbeddedRelais.start();

  @ParameterizedTest
  @CsvSource({"$queue/q/, false", "$queue/q/, true", "$share/g/, false", "$share/g/, true"})
  void a_worker_that_is_behind_takes_one_stored_job_at_a_time(String prefix, boolean isPersistent) {
    String topic = relais.clients().topic();
    giveGroupAQueue(relais, prefix + topic);

    checkIdleWorkerGetsTheRest(relais, relais, prefix, topic, isPersistent);
  }

  @Test
  @Tag("cluster")
  void an_idle_worker_on_another_node_gets_the_jobs() {
    try (var cluster = new MemoryCluster(1)) {
      giveGroupAQueue(cluster.node(2), "$share/g/stored");

      checkIdleWorkerGetsTheRest(cluster.node(0), cluster.node(1), "$queue/q/", "named", true);
      checkIdleWorkerGetsTheRest(cluster.node(0), cluster.node(1), "$share/g/", "stored", false);
      checkIdleWorkerGetsTheRest(cluster.node(0), cluster.node(1), "$share/g/", "unstored", false);
    }
  }

  private static void checkIdleWorkerGetsTheRest(
      EmbeddedRelais busyNode,
      EmbeddedRelais idleNode,
      String prefix,
      String topic,
      boolean isPersistent) {
    MqttSocket publisher = busyNode.clients().connected(MQTT_5);
    MqttSocket busy = worker(busyNode, isPersistent);
    busy.subscribe("status/" + topic, 1).subscribe(prefix + topic, 1);
    IntStream.range(0, 2 * JOBS).forEach(_ -> publisher.publish("status/" + topic, "", 1));
    IntStream.range(0, JOBS).forEach(job -> publisher.publish(topic, String.valueOf(job), 1));
    Packet.Publish held = busy.expectPublish();
    while (!held.topic().equals(topic)) {
      busy.sendPuback(held.packetId());
      held = busy.expectPublish();
    }

    MqttSocket idle = worker(idleNode, false).subscribe(prefix + topic, 1);

    assertThat(Stream.generate(() -> text(idle.receive())).limit(JOBS - 1))
        .doesNotHaveDuplicates()
        .doesNotContain(text(held));
  }

  private static void giveGroupAQueue(EmbeddedRelais node, String group) {
    node.clients().connected(MQTT_5, Connecting::persistent).subscribe(group, 1).disconnect();
  }

  private static MqttSocket worker(EmbeddedRelais node, boolean isPersistent) {
    return node.clients()
        .connected(
            MQTT_5,
            options ->
                (isPersistent ? options.persistent() : options)
                    .property(Property.RECEIVE_MAXIMUM, 1));
  }
}
