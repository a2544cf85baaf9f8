package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests a cluster in which a follower's configuration differs from that of the other nodes.
@Tag("cluster")
class DifferentFilesTest {
  private static final String[] ALL = {"n1", "n2", "n3"};

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private String leader = "";
  private String follower = "";

  @BeforeEach
  void start() {
    cluster.embed();
    List<String> usual = settings("mill/#");
    usual.add("queues.jobs.filter=mill/#");
    cluster.start(usual, ALL);
    for (Map.Entry<String, String> role : cluster.status("n1", "role").entrySet()) {
      if (role.getValue().equals("leader")) {
        leader = role.getKey();
      } else {
        follower = role.getKey();
      }
    }
    cluster.stop(follower);
    cluster.start(settings("other/#"), follower);
  }

  private List<String> settings(String filter) {
    return new ArrayList<>(
        List.of(
            cluster.members(ALL),
            "streams.log.filter=" + filter,
            "telemetry.rules.plant.filter=" + filter,
            "webhooks.0.name=hook",
            "webhooks.0.url=http://127.0.0.1:1",
            "webhooks.0.events=message.published",
            "webhooks.0.topics=" + filter));
  }

  private long sum(String list, String field) {
    return cluster.api(leader).get("/api/v1/" + list).is(200).get("items").values().stream()
        .mapToLong(item -> item.get(field).asLong())
        .sum();
  }

  @Test
  void a_follower_does_not_replace_the_filters_of_the_leader() {
    cluster.connect(follower, "device", options -> options).publish("mill/t", "1", 1);

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(recorded()).containsOnly(1L));
  }

  @Test
  void a_new_leader_applies_its_filters() {
    for (String node : ALL) {
      if (!node.equals(follower)) {
        cluster.stop(node);
        cluster.start(settings("other/#"), node);
      }
    }
    MqttSocket device = cluster.connect(follower, "device", options -> options);

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              device.publish("other/t", "1", 1);
              assertThat(recorded()).doesNotContain(0L);
            });
  }

  @Test
  void a_filter_that_is_changed_through_a_follower_applies_at_once() {
    Api api = cluster.api(follower);
    MqttSocket device = cluster.connect(follower, "device", options -> options);

    for (int round = 0; round < 10; round++) {
      String change =
          "{'changes': {'streams.moving': {'filter': 't%1$d'}, 'telemetry.rules.moving': {'filter': 't%1$d'}}}"
              .formatted(round);
      api.send("PATCH", "/api/v1/configuration", Api.json(change)).is(200);
      String topic = "t" + round;
      device.publish(topic, "1", 1);
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.api(leader).get("/api/v1/rules").body().contains('"' + topic + '"'));
    }

    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(recorded()).containsExactly(10L, 10L, 0L));
  }

  private List<Long> recorded() {
    return List.of(
        sum("streams", "messages"), sum("rules", "received"), sum("webhooks", "queuedEvents"));
  }

  @Test
  void a_queue_that_other_nodes_configure_cannot_be_deleted() {
    Api.Answer answer = cluster.api(follower).send("DELETE", "/api/v1/queues/jobs", null);

    assertThat(answer.is(409).body()).contains("The queue is configured", leader);
  }
}
