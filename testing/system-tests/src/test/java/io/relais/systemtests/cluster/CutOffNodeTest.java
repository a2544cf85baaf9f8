package io.relais.systemtests.cluster;

import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class CutOffNodeTest {
  @Test
  void a_node_without_a_majority_disconnects_the_clients_behind_a_load_balancer(
      @TempDir Path folder) {
    try (var cluster =
        new LoopbackCluster(
            folder,
            _ ->
                List.of(
                    "listeners.0.only-when-ready=true",
                    "listeners.0.bind=127.0.0.1:" + ServerProcess.freePort()))) {
      cluster.start("n1", "n2", "n3");
      MqttSocket device = cluster.connect("n1", "device", options -> options);

      cluster.stop("n2", "n3");

      device.expectNothingFor(Duration.ofSeconds(5)); // an election must not move any client
      device.expectClosed(Duration.ofSeconds(60));
    }
  }
}
