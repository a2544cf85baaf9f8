package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.LoopbackCluster.ALL;
import static io.relais.systemtests.cluster.ProcessCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.ClusterSettings;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that run, on a network that is slow or lets only one of their ports through.
@Tag("slow")
class BadNetworkTest {
  private static final int MEBIBYTE = 1 << 20;

  private final Map<String, Cable> firstPorts = new TreeMap<>();
  private final List<Cable> cables = new ArrayList<>();
  private final LoopbackCluster cluster;

  BadNetworkTest(@TempDir Path home) throws Exception {
    Map<String, Integer> binds = new TreeMap<>();
    cluster =
        new LoopbackCluster(
            home,
            name ->
                List.of("cluster.bind=127.0.0.1:" + binds.get(name), "limits.payload-bytes=16MiB"));
    for (String name : ALL) {
      int bind = ServerProcess.freePort();
      int above = ClusterSettings.LOG_PORT_OFFSET;
      binds.put(name, bind);
      firstPorts.put(name, new Cable(cluster.port(name), bind));
      cables.add(new Cable(cluster.port(name) + above, bind + above));
    }
    cables.addAll(firstPorts.values());
    cluster.start(ALL);
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                cluster.api("n1").post("/api/v1/cluster/transfer", "{\"node\": \"n1\"}").status()
                    == 200);
  }

  @AfterEach
  void close() throws IOException {
    cables.forEach(cable -> cable.isBlocked = false);
    cluster.close();
    for (Cable cable : cables) {
      cable.close();
    }
  }

  @Test
  void followers_that_cannot_give_entries_to_the_leader_are_not_ready_and_elect_another_one() {
    Api second = cluster.api("n2");

    Objects.requireNonNull(firstPorts.get("n1")).isBlocked = true;

    await().atMost(PATIENCE).until(() -> second.get("/health/ready").status() == 503);
    for (String name : List.of("n2", "n3")) {
      cluster.connect(name, name, how -> how).publishRetained("t", name, 1);
    }
    await().atMost(PATIENCE).until(() -> second.get("/health/ready").status() == 200);
  }

  @Test
  void a_large_message_crosses_a_slow_network_once() {
    cables.forEach(cable -> cable.bytesPerSecond = 20_000_000 / 8);

    // A machine that stalls for a second causes an election, after which entries are sent again.
    // A message that is repeated because the network is slow would be so in every attempt.
    long carried = mebibytesCarriedForALargeMessage();
    for (int again = 0; again < 3 && carried > 46; again++) {
      carried = mebibytesCarriedForALargeMessage();
    }

    assertThat(carried).as("to the leader, and to each follower").isBetween(30L, 46L);
  }

  private long mebibytesCarriedForALargeMessage() {
    MqttSocket publisher = cluster.connect("n2", "publisher", how -> how);
    cables.forEach(cable -> cable.carried.set(0));
    publisher.publishRetained("large", "x".repeat(15 * MEBIBYTE), 1);
    for (String name : ALL) { // each answers only when it has the large one
      cluster.connect(name, "next", how -> how).publishRetained("small", "y", 1);
    }
    return cables.stream().mapToLong(cable -> cable.carried.get()).sum() / MEBIBYTE;
  }
}
