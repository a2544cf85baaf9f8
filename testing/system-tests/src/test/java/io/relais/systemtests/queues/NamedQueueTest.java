package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.queues.Numbers.expect;
import static io.relais.systemtests.queues.Numbers.publish;
import static io.relais.systemtests.queues.Numbers.subackReason;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.Wire;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `$queue/<name>/<filter>` on a single node.
class NamedQueueTest {
  @RegisterExtension static final EmbeddedRelais relais = EmbeddedRelais.start();

  @ParameterizedTest
  @CsvSource({"MQTT_3_1_1,false,1", "MQTT_3_1_1,true,1", "MQTT_5,false,2", "MQTT_5,true,1"})
  void messages_wait_for_a_consumer_and_go_to_another_if_it_does_not_acknowledge(
      ProtocolVersion version, boolean persistent, int qos) {
    Clients clients = relais.clients();
    String topic = clients.topic();
    String queue = "$queue/q/" + topic;
    clients.connected(version).subscribe(queue, qos).unsubscribe(queue);
    MqttSocket publisher = clients.connected(version);
    publish(publisher, topic, 0, 1, qos);

    MqttSocket first =
        clients.connected(version, c -> persistent ? c.persistent() : c).subscribe(queue, qos);
    assertThat(first.expectPublish().qos()).isEqualTo(qos);
    MqttSocket second = clients.connected(version).subscribe(queue, qos);
    second.expectNothingFrom(publisher);
    first.cut();

    expect(second, 0, 1);
    publish(publisher, topic, 1, 20, qos);
    expect(second, 1, 20);
  }

  @Test
  void qos_2_stays_with_a_persistent_session_until_it_ends() {
    Clients clients = relais.clients();
    MqttSocket first =
        clients.connected(MQTT_5, c -> c.id("two").persistent()).subscribe("$queue/q/two", 2);
    MqttSocket publisher = clients.connected(MQTT_5).publish("two", "0", 2);
    first.expectPublish();
    first.disconnect();
    MqttSocket second = clients.connected(MQTT_5).subscribe("$queue/q/two", 2);
    second.expectNothingFrom(publisher);

    clients.connected(MQTT_5, c -> c.id("two"));

    expect(second, 0, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_message_that_is_too_large_for_a_consumer_waits_for_another(boolean persistent) {
    Clients clients = relais.clients();
    String topic = clients.topic();
    MqttSocket small =
        clients
            .connected(
                MQTT_5,
                c -> (persistent ? c.persistent() : c).property(Property.MAXIMUM_PACKET_SIZE, 200L))
            .subscribe("$queue/q/" + topic, 1);

    clients.connected(MQTT_5).publish(topic, "x".repeat(200), 1).publish(topic, "0", 1);

    expect(small, 0, 1);
    assertThat(clients.connected(MQTT_5).subscribe("$queue/q/" + topic, 1).receive().payload())
        .hasSize(200);
  }

  @Test
  @Tag("faults")
  void a_consumer_that_does_not_read_loses_no_job_when_its_backlog_overflows() throws Exception {
    String[] settings = {
      "limits.queue-messages=400", "limits.queue-full=drop-oldest", "queues.q.filter=job"
    };
    try (var node = EmbeddedRelais.start(settings)) {
      overflowBacklog(node);
    }
    try (var cluster = new MemoryCluster(1, settings)) {
      overflowBacklog(cluster.node(0));
    }
  }

  private static void overflowBacklog(EmbeddedRelais node) throws Exception {
    MqttSocket publisher = node.clients().connected(MQTT_5);
    for (int i = 0; i < 400; i++) {
      publisher.publish("job", i + " ".repeat(40_000), 1);
    }
    Link stuck = node.link();
    try (var _ = stuck.cut()) {
      var both = List.of(subscription("noise", 1), subscription("$queue/q/job", 1));
      stuck.out().write(Wire.encode(new Connecting(MQTT_5, "stuck").packet(), MQTT_5));
      stuck.out().write(Wire.encode(new Packet.Subscribe(1, Properties.NONE, both), MQTT_5));
      stuck.out().flush();
      await().until(() -> stuck.in().available() > 40_000);

      await()
          .until(
              () -> {
                SharedQueueUnderChangeTest.publish(publisher, "noise", 0, 500, false);
                return node.count(Counter.DROPPED_QUEUE_FULL) > 0;
              });
    }

    MqttSocket next = node.clients().connected(MQTT_5).subscribe("$queue/q/job", 1);
    assertThat(Stream.generate(() -> text(next.receive()).strip()).limit(400))
        .doesNotHaveDuplicates();
  }

  @Test
  @Tag("faults")
  void unacknowledged_messages_do_not_stay_on_the_heap(@TempDir Path data) {
    try (var process =
            RelaisProcess.start(Map.of("_JAVA_OPTIONS", "-Xmx80m"), "store=disk", "data=" + data);
        var clients = new Clients(process)) {
      MqttSocket lazy = clients.connected(MQTT_5).subscribe("$queue/q/t", 1);
      MqttSocket publisher = clients.connected(MQTT_5);

      for (int i = 0; i < 200; i++) {
        publisher.publish("t", "x".repeat(500_000), 1);
        lazy.expectPublish();
      }

      lazy.expectSilence();
    }
  }

  @Test
  void a_message_of_a_deleted_queue_does_not_return_to_a_new_one() throws Exception {
    Clients clients = relais.clients();
    MqttSocket first =
        clients.connected(MQTT_5, c -> c.id("old").persistent()).subscribe("$queue/q/old", 2);
    MqttSocket publisher = clients.connected(MQTT_5).publish("old", "0", 2);
    first.expectPublish();
    relais.administration().queues().delete(SubscriptionFilter.parse("$queue/q/old")).get();
    MqttSocket second = clients.connected(MQTT_5).subscribe("$queue/q/old", 2);

    clients.connected(MQTT_5, c -> c.id("old"));
    publisher.publish("old", "1", 2);

    expect(second, 1, 2);
  }

  @Test
  void an_operator_can_delete_a_queue_whatever_its_name() {
    try (var node = EmbeddedRelais.start();
        Api api = Api.ready(node)) {
      MqttSocket client = node.clients().connected(MQTT_5);
      for (String name : List.of("..", ".", "a%2Fb ?", "\u20ac".repeat(500))) {
        client.subscribe("$queue/" + name + "/t", 1).unsubscribe("$queue/" + name + "/t");

        api.delete(ApiClient.path("/api/v1/queues/{}", Map.of(), name)).is(204);
      }
    }
  }

  @Test
  void a_shared_group_with_the_same_name_gets_its_own_copy() {
    Clients clients = relais.clients();
    MqttSocket member =
        clients.connected(MQTT_5, Connecting::persistent).subscribe("$share/q/same", 1);
    MqttSocket consumer = clients.connected(MQTT_5).subscribe("$queue/q/same", 1);

    publish(clients.connected(MQTT_5), "same", 0, 4, 1);

    expect(member, 0, 4);
    expect(consumer, 0, 4);
  }

  @Test
  void wrong_subscriptions_are_refused() {
    MqttSocket client = relais.clients().connected(MQTT_5);

    assertThat(subackReason(client, "$queue/q/t", 0))
        .isEqualTo(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
    for (String filter :
        List.of("$queue/#", "$queue/q", "$queue/+/t", "$queue/q/" + "t".repeat(600))) {
      assertThat(subackReason(client, filter, 1)).isEqualTo(ReasonCode.TOPIC_FILTER_INVALID);
    }
  }

  @Test
  void an_operator_deletes_a_queue_which_makes_room_for_another() {
    try (var node = EmbeddedRelais.start("limits.queues=2", "queues.jobs.filter=t");
        Api api = Api.ready(node)) {
      Clients clients = node.clients();
      clients.connected(MQTT_5, Connecting::persistent).subscribe("$queue/own/t", 1).disconnect();
      MqttSocket consumer = clients.connected(MQTT_5).subscribe("$queue/own/t", 1);
      MqttSocket other = clients.connected(MQTT_5).publish("t", "0", 1);
      consumer.expectPublish();
      assertThat(subackReason(other, "$queue/third/t", 1)).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
      assertThat(
              subackReason(clients.connected(MQTT_5, Connecting::persistent), "$queue/third/t", 1))
          .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
      assertThat(api.get("/api/v1/queues").is(200).get("items").values())
          .map(
              item ->
                  item.get("name").asString()
                      + " "
                      + item.get("messages")
                      + " "
                      + item.get("consumers"))
          .containsExactly("jobs 1 0", "own 1 1");

      api.delete("/api/v1/queues/jobs").is(409);
      api.delete("/api/v1/queues/own?filter=other").is(404);
      api.delete("/api/v1/queues/own").is(204);

      consumer.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
      assertThat(node.count(Counter.DROPPED_QUEUE_DELETED)).isOne();
      await().until(() -> api.get("/api/v1/subscriptions").get("items").isEmpty());
      other.subscribe("$queue/third/t", 1);
    }
  }

  @Test
  void a_qos_0_message_goes_to_a_consumer_that_can_take_its_size() {
    Clients clients = relais.clients();
    String topic = clients.topic();
    clients
        .connected(MQTT_5, c -> c.property(Property.MAXIMUM_PACKET_SIZE, 100L))
        .subscribe("$queue/q/" + topic, 1);
    MqttSocket large = clients.connected(MQTT_5).subscribe("$queue/q/" + topic, 1);
    MqttSocket publisher = clients.connected(MQTT_5);

    for (int i = 0; i < 4; i++) {
      publisher.publish(topic, "x".repeat(100), 0);
      assertThat(large.receive().payload()).hasSize(100);
    }
  }

  @Test
  void a_shared_subscription_consumes_a_queue_only_if_that_is_configured() {
    try (var node =
        EmbeddedRelais.start(
            "queues.w.filter=jobs/#", "queues.w.share=true", "queues.off.filter=jobs/#")) {
      MqttSocket publisher = node.clients().connected(MQTT_5).publish("jobs/1", "waited", 1);
      node.clients()
          .connected(MQTT_5)
          .subscribe("$share/off/jobs/#", 1)
          .subscribe("$share/w/jobs/+", 1)
          .expectNothingFrom(publisher);

      MqttSocket worker = node.clients().connected(MQTT_5).subscribe("$share/w/jobs/#", 1);
      assertThat(MqttSocket.text(worker.receive())).isEqualTo("waited");
      assertThat(worker.unsubscribe("$share/w/jobs/#").reasons())
          .containsExactly(ReasonCode.SUCCESS);

      publisher.publish("jobs/2", "later", 1);
      assertThat(
              MqttSocket.text(
                  node.clients().connected(MQTT_5).subscribe("$queue/w/jobs/#", 1).receive()))
          .isEqualTo("later");
    }
  }
}
