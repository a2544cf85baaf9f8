package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.LoopbackCluster.ALL;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.server.store.StoreFiles;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that recorded telemetry data survives the loss of the disks that it was written to.
@Tag("cluster")
class LostDisksTest {
  private static final String RULE = "telemetry.rules.plant.filter=plant/{machine}";

  @TempDir private Path home;
  private int published;

  @Test
  void each_disk_is_replaced_once_and_then_a_backup_is_restored() throws IOException {
    Path backup = home.resolve("backup.zip");
    try (var cluster = new LoopbackCluster(home, RULE)) {
      publish(cluster.connect("n1", "publisher", options -> options));
      for (String name : ALL) {
        awaitAllRows(cluster.api(name));
        cluster.stop(name);
        DataDirectory.delete(home.resolve(name));
        cluster.start(name);
        publish(cluster.connect(name, "publisher", options -> options));
        awaitAllRows(cluster.api(name));
      }
      Stream.of(ALL).map(cluster::api).forEach(this::awaitAllRows);
      backUp(cluster, "n2", backup);
    }
    Path disk = home.resolve("disk");
    Files.createDirectories(disk.resolve("lost+found"));

    assertThat(StoreFiles.restore(backup, disk).damages()).isEmpty();

    try (var single = EmbeddedRelais.start("store=disk", "data=" + disk, RULE);
        Api api = Api.ready(single, Api.PASSWORD)) {
      publish(single.clients().connected(MQTT_5));
      awaitAllRows(api);
    }
  }

  @Test
  @Tag("release")
  void a_backup_of_a_history_that_lags_is_restored_on_another_node() throws IOException {
    Path backup = home.resolve("backup.zip");
    try (var cluster = new LoopbackCluster(home, RULE)) {
      publish(cluster.connect("n1", "publisher", options -> options));
      awaitAllRows(cluster.api("n3"));
      cluster.stop("n3");
      cluster.configure(_ -> List.of()); // without the rule, the messages wait for n3
      cluster.start("n3");
      publish(cluster.connect("n3", "publisher", options -> options));
      awaitAllRows(cluster.api("n1"));
      await("n3 knows how far n1 has written")
          .until(
              () ->
                  cluster.api("n1").get("/api/v1/sinks").get("items").findPath("backlog").asInt(-1)
                      == 0);
      cluster.connect("n3", "barrier", options -> options).disconnect();
      backUp(cluster, "n3", backup);
    }
    Path restored = Files.createDirectory(home.resolve("restored"));

    assertThat(StoreFiles.restore(backup, restored.resolve("n1")).damages()).isEmpty();

    try (var cluster = new LoopbackCluster(restored, RULE)) {
      Stream.of(ALL).map(cluster::api).forEach(this::awaitAllRows);
    }
  }

  private static void backUp(LoopbackCluster cluster, String name, Path to) throws IOException {
    try (var client =
        new ApiClient(URI.create("http://127.0.0.1:" + cluster.node(name).api().getPort()))
            .withToken(Objects.requireNonNull(cluster.api(name).token()))) {
      client.download("/api/v1/store/backup", to);
    }
  }

  private void publish(MqttSocket publisher) {
    for (int i = 0; i < 20; i++) {
      publisher.publish("plant/press", "" + published++, 1);
    }
    publisher.disconnect();
  }

  private void awaitAllRows(Api api) {
    String sql = "{\"sql\": \"SELECT count(*), count(DISTINCT value) FROM plant\"}";
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(api.post("/api/v1/history/sql", sql).is(200).get("rows").toString())
                    .isEqualTo("[[%d,%d]]".formatted(published, published)));
  }
}
