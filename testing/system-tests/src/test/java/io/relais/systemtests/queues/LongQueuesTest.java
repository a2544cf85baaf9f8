package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.queues.Numbers.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Tests the list of the longest queues, their alarms and their deletion.
class LongQueuesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String LONGEST = "/api/v1/queues/longest";

  private static List<String> longest(Api api) {
    return api.get(LONGEST)
        .is(200)
        .get("items")
        .valueStream()
        .map(item -> fields(item, "kind", "name", "messages", "full"))
        .toList();
  }

  private static List<JsonNode> alarms(Api api) {
    return api.get("/api/v1/alarms")
        .is(200)
        .get("items")
        .valueStream()
        .filter(alarm -> alarm.get("name").asString().startsWith("queue-"))
        .toList();
  }

  private static String fields(JsonNode item, String... names) {
    return String.join(
        " ", List.of(names).stream().map(name -> item.get(name).asString()).toList());
  }

  private static MqttSocket subscribe(Clients clients, String clientId, String filter) {
    return clients.connected(MQTT_5, c -> c.id(clientId).persistent()).subscribe(filter, 1);
  }

  @Test
  void a_full_queue_raises_an_alarm_and_each_kind_of_queue_is_listed_and_deleted() {
    try (var node = EmbeddedRelais.start("limits.queue-messages=8", "limits.queue-full=reject");
        Api api = Api.ready(node)) {
      Clients clients = node.clients();
      subscribe(clients, "pump", "a/#").disconnect();
      subscribe(clients, "worker", "$queue/longest/b").disconnect();
      MqttSocket member = subscribe(clients, "member", "$share/g/c");
      api.delete("/api/v1/queues/g?share=true").is(409);
      member.disconnect();
      await().until(() -> node.administration().clients().connectedCount() == 0);

      MqttSocket publisher = clients.connected(MQTT_5);
      publish(publisher, "a/1", 0, 8, 1);
      publish(publisher, "b", 0, 3, 1);
      publish(publisher, "c", 0, 2, 1);

      assertThat(longest(api))
          .containsExactly("session pump 8 true", "queue longest 3 false", "share g 2 false");
      await().atMost(TIMEOUT).until(() -> alarms(api).toString().contains("queue-full"));
      assertThat(alarms(api))
          .map(alarm -> fields(alarm, "name", "subject", "severity", "message"))
          .singleElement()
          .asString()
          .startsWith("queue-full pump critical")
          .contains("8 messages", "'a/1'", "are refused");

      api.delete("/api/v1/clients/pump?session=true").is(204);
      api.delete("/api/v1/queues/longest").is(204);
      api.delete("/api/v1/queues/g").is(404);
      api.delete("/api/v1/queues/g?share=true&filter=c").is(204);
      publish(publisher, "c", 2, 3, 1);

      assertThat(longest(api)).isEmpty();
      assertThat(node.count(Counter.DROPPED_QUEUE_DELETED)).isEqualTo(5);
      await().atMost(TIMEOUT).until(() -> alarms(api).isEmpty());
    }
  }

  @Test
  @Tag("cluster")
  void a_cluster_has_one_alarm_for_the_queue_of_a_tenant_and_every_node_shows_it() {
    String[] settings = {
      "tenants.acme.stored-bytes=16KiB", "queues.jobs.filter=acme/jobs", "queues.free.filter=jobs"
    };
    try (var cluster = new MemoryCluster(1, settings);
        Api api = Api.ready(cluster.node(0))) {
      MqttSocket publisher = cluster.node(1).clients().connected(MQTT_5);
      publish(publisher, "jobs", 0, 50, 1);
      publish(publisher, "acme/jobs", 0, 40, 1);

      for (int number = 0; number < 3; number++) {
        try (Api other = api.on(cluster.node(number))) {
          await().atMost(TIMEOUT).until(() -> !alarms(other).isEmpty());
          assertThat(alarms(other))
              .map(alarm -> fields(alarm, "name", "subject", "message"))
              .singleElement()
              .asString()
              .startsWith("queue-filling $queue/jobs/acme/jobs")
              .contains("tenants.acme.stored-bytes");
          assertThat(longest(other)).containsExactly("queue free 50 false", "queue jobs 40 false");
          assertThat(other.get(LONGEST).get("items").get(1).get("tenant").asString())
              .isEqualTo("acme");
        }
      }
    }
  }

  @Test
  void a_refused_message_is_not_reported_as_dropped() {
    try (var node = EmbeddedRelais.start("limits.queue-messages=1", "limits.queue-full=reject");
        Api api = Api.ready(node)) {
      subscribe(node.clients(), "pump", "a").disconnect();
      MqttSocket publisher = node.clients().connected(MQTT_5).publish("a", "kept", 1);

      publisher.sendPublish("a", "refused", 1, 77);

      assertThat(publisher.expect(Packet.Puback.class).reason())
          .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
      JsonNode counters =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> api.get("/api/v1/metrics").get("counters"),
                  all -> all.get("messagesRefused").asLong() == 1);
      assertThat(counters.get("messagesDropped").asLong()).isZero();
      assertThat(node.administration().measurements().droppedMessages()).isOne();
    }
  }
}
