package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what a follower shows of the leader's alarms.
@Tag("cluster")
class SharedAlarmsTest {
  private static final List<String> LIMITS =
      List.of("limits.queue-messages=20", "limits.queue-full=drop-oldest");
  private static final List<String> SITE =
      List.of(
          "telemetry.rules.plant.filter=plant/+",
          "bridges.up.topics.0.filter=plant/#",
          "bridges.up.url=mqtt://127.0.0.1:1");

  @Test
  void a_follower_shows_the_current_alarms_of_a_leader_that_lacks_a_rule_and_a_bridge(
      @TempDir Path home) {
    List<String> complete = Stream.concat(LIMITS.stream(), SITE.stream()).toList();
    try (var cluster = new LoopbackCluster(home, name -> name.equals("n1") ? LIMITS : complete)) {
      cluster.start(LoopbackCluster.ALL);
      Api follower = cluster.api("n3");
      lead(cluster, "n1");
      cluster.connect("n2", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
      MqttSocket publisher = cluster.connect("n2", "publisher", options -> options);

      publisher.publishNumbers("t", 0, 10);
      awaitAlarms(follower, "holds 10 messages");
      publisher.publishNumbers("t", 10, 20);

      awaitAlarms(
          follower,
          "holds 20 messages",
          "the rule plant delivers nothing to history of n1",
          "the bridge up is stopped, because the leader n1 lacks");
    }
  }

  private static void lead(LoopbackCluster cluster, String name) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                requireNonNull(cluster.node(name).administration().store().control())
                    .transfer(name),
            name::equals);
  }

  private static void awaitAlarms(Api api, String... parts) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(api.get("/api/v1/alarms").body()).contains(parts));
  }
}
