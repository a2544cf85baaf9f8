package io.relais.systemtests.durability;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class SmallDiskTest {
  @TempDir private Path disk;

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  @BeforeEach
  void mount() {
    assumeTrue(isRoot(), "only root can mount a file system");
    Commands.run("mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", disk.toString());
  }

  @AfterEach
  void unmount() {
    if (isRoot()) {
      Commands.run("umount", "-l", disk.toString());
    }
  }

  private String[] withFree(int mebibytes) {
    Commands.run("fallocate", "-l", (1024 - mebibytes) + "M", disk.resolve("other").toString());
    return new String[] {"store=disk", "data=" + disk.resolve("data")};
  }

  @Test
  void the_disk_reserve_and_the_alarm_threshold_scale_with_the_volume_size() {
    try (var relais = EmbeddedRelais.start(withFree(400));
        Api api = Api.ready(relais)) {
      assertThat(relais.administration().store().isDiskFull()).isFalse();
      assertThat(api.getFromAllNodes("/api/v1/configuration").body())
          .contains(Api.json("'key':'alarms.disk-free-bytes','value':'256MiB'"));
    }
  }

  @Test
  void a_node_with_little_space_starts_and_serves_sessions() {
    try (var relais = RelaisProcess.start(Map.of(), withFree(40));
        var client = new MqttSocket("C", relais.link(), MQTT_5)) {
      client.connect("c", Connecting::persistent);
      await()
          .pollInSameThread()
          .during(Duration.ofSeconds(3))
          .untilAsserted(() -> client.subscribe("a", 1).unsubscribe("a"));
      assertThat(relais.output()).contains("refuses messages").doesNotContain("\tat ");
    }
  }

  @Test
  void a_node_without_enough_disk_space_exits_with_a_clear_message() {
    try (var relais = RelaisProcess.launch(Map.of(), withFree(3))) {
      relais.process().awaitEnd(Duration.ofSeconds(20));
      assertThat(relais.output())
          .contains("MiB free, but the node needs 8 MiB to start")
          .doesNotContain("\tat ");
    }
  }
}
