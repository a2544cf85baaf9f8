package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.LoopbackCluster.ALL;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.settings.HostPort;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests running nodes on a network that is slow, or that blocks connections to one node.
@Tag("cluster")
class BadNetworkTest {
  private static final int MEBIBYTE = 1 << 20;

  private final Map<String, Cable> cables = new TreeMap<>();

  /// The nodes run as separate processes, because a garbage collection in this JVM would pause all
  /// of them and cause an election.
  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @BeforeEach
  void start() {
    for (String name : ALL) {
      int port = HostPort.parse(cluster.address(name)).port();
      int bind = ServerProcess.freePort();
      cables.put(name, new Cable(port, bind));
      cluster.launch(
          name,
          Map.of(),
          List.of(
              cluster.members(ALL),
              "cluster.bind=127.0.0.1:" + bind,
              "limits.payload-bytes=16MiB"));
    }
    cluster.awaitReady(ALL);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster.api("n1").post("/api/v1/cluster/transfer", "{\"node\": \"n1\"}").status()
                    == 200);
  }

  @AfterEach
  void close() throws IOException {

    for (Cable cable : cables.values()) {
      cable.close();
    }
  }

  @Test
  void followers_that_cannot_reach_the_leader_are_not_ready_and_elect_a_new_leader() {
    Api second = cluster.api("n2");

    Objects.requireNonNull(cables.get("n1")).isBlocked = true;

    await().atMost(TIMEOUT).until(() -> second.get("/health/ready").status() == 503);
    for (String name : List.of("n2", "n3")) {
      cluster.connect(name, name, options -> options).publishRetained("t", name, 1);
    }
    await().atMost(TIMEOUT).until(() -> second.get("/health/ready").status() == 200);
  }

  @Test
  @Tag("release")
  void a_large_message_crosses_a_slow_network_once() {
    cables.values().forEach(cable -> cable.bytesPerSecond = 20_000_000 / 8);

    MqttSocket publisher = cluster.connect("n2", "publisher", options -> options);
    cables.values().forEach(cable -> cable.carried.set(0));
    publisher.publishRetained("large", "x".repeat(15 * MEBIBYTE), 1);
    // Publish a small message on each node to wait until all nodes have the large message. A node
    // acknowledges the small message only after it has received the large one.
    for (String name : ALL) {
      cluster.connect(name, "next", options -> options).publishRetained("small", "y", 1);
    }

    long carried =
        cables.values().stream().mapToLong(cable -> cable.carried.get()).sum() / MEBIBYTE;
    assertThat(carried).as("MiB to the leader, and to each follower").isBetween(30L, 46L);
  }
}
