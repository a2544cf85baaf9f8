package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.LoopbackCluster.ALL;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator changes the configuration of nodes, and restarts them.
@Tag("cluster")
class ChangedFilesTest {
  @TempDir private Path home;

  @Test
  @Tag("release")
  void a_cluster_moves_to_other_addresses_and_then_a_single_node_does() {
    try (var cluster = new LoopbackCluster(home)) {
      cluster.connect("n1", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
      cluster.connect("n2", "publisher", options -> options).publish("t", "before", 1).disconnect();
      cluster.stop(ALL);

      cluster.move(ALL);
      cluster.start("n2", "n3");
      cluster.start("n1");
      cluster.stop("n3");
      // the other nodes keep running, and their settings still have the old address
      cluster.move("n3");
      cluster.start("n3");
      cluster.stop("n1");

      cluster.connect("n3", "publisher", options -> options).publish("t", "after", 1);
      MqttSocket keeper = cluster.connect("n2", "keeper", Connecting::persistent);
      assertThat(List.of(text(keeper.receive()), text(keeper.receive())))
          .containsExactly("before", "after");
      for (String name : ALL) {
        assertThat(home.resolve("n2/log/cluster"))
            .content()
            .contains(name + " 127.0.0.1 " + cluster.port(name));
      }
    }
  }

  @Test
  void a_new_limit_applies_once_all_nodes_have_it_and_raises_an_alarm_until_then() {
    try (var cluster =
        new LoopbackCluster(home, "limits.queue-messages=20", "limits.queue-full=drop-oldest")) {
      cluster.connect("n1", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
      cluster.configure(
          _ -> List.of("limits.queue-messages=5000", "limits.queue-full=drop-oldest"));
      cluster.stop("n1");
      cluster.start("n1");

      assertThat(queueMessages(cluster.api("n1"))).isEqualTo("20");
      await()
          .atMost(TIMEOUT)
          .until(
              () -> cluster.api("n1").get("/api/v1/alarms").body(),
              all ->
                  all.contains(
                      "limits.queue-messages is 20 in the cluster, but 5000 on this node"));

      cluster.stop("n2");
      cluster.start("n2");
      cluster.stop("n3");
      cluster.start("n3");

      cluster.connect("n3", "publisher", options -> options).publishNumbers("t", 0, 100);
      MqttSocket keeper = cluster.connect("n2", "keeper", Connecting::persistent);
      for (int i = 0; i < 100; i++) {
        assertThat(text(keeper.receive())).isEqualTo("" + i);
      }
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  !cluster
                      .api("n1")
                      .get("/api/v1/alarms")
                      .body()
                      .contains("configuration-differs"));
      assertThat(queueMessages(cluster.api("n1"))).isEqualTo("5000");
    }
  }

  private static String queueMessages(Api api) {
    return api.get("/api/v1/configuration")
        .is(200)
        .get("items")
        .valueStream()
        .filter(key -> key.get("key").asString().equals("limits.queue-messages"))
        .findFirst()
        .orElseThrow()
        .get("value")
        .asString();
  }
}
