package io.relais.systemtests.durability;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Clients;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the cluster log on a disk that loses power. A single node is enough for this.
@Tag("faults")
class ClusterLogTest {
  private final int port = ServerProcess.freePort();

  @Test
  void an_entry_that_a_killed_node_had_not_synced_survives_a_later_power_cut(@TempDir Path home) {
    var disk = new FaultyDisk(home);
    try (RelaisProcess node = start(disk);
        var clients = new Clients(node)) {
      MqttSocket client = clients.connected(MQTT_5);
      // Initially, the node also syncs its directory before each entry. Wait until a publish causes
      // only one sync.
      await()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> {
                long before = disk.syncs();
                client.publishRetained("t", "first", 1);
                return disk.syncs() == before + 1;
              });
      disk.killAtSync(0);
      client.publishRetained("t", "written", 0);
      node.process().awaitEnd(Duration.ofSeconds(30));
    }
    disk.heal();
    try (RelaisProcess node = start(disk);
        var clients = new Clients(node)) {
      clients.connected(MQTT_5).publishRetained("t", "acknowledged", 1);
      node.process().kill();
      node.process().awaitEnd(Duration.ofSeconds(30));
    }

    disk.cut(FaultyDisk.Remains.STRICT, new Random(1));

    try (RelaisProcess node = start(disk);
        var clients = new Clients(node)) {
      assertThat(text(clients.connected(MQTT_5).subscribe("t", 1).receive()))
          .isEqualTo("acknowledged");
    }
  }

  private RelaisProcess start(FaultyDisk disk) {
    return RelaisProcess.start(
        disk.environment(),
        "node.id=n1",
        "cluster.members=n1=127.0.0.1:" + port,
        "store=disk",
        "data=" + disk.watched().resolve("data"));
  }
}
