package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with a flipped bit in their files, or a disk that fails reads.
@Tag("cluster")
class DamagedNodeTest {
  private static final String[] ALL = {"n1", "n2", "n3"};
  private static final int MESSAGES = 500;

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void damage_on_the_leader_does_not_spread_to_a_new_disk_and_is_repaired() throws IOException {
    queueMessagesAlone();
    cluster.create(ALL);
    cluster.ctl("n1", "transfer", "n1");
    flipBit(largestFile("n1/state", ".sst"), 0.5);

    cluster.kill("n2");
    DataDirectory.delete(cluster.home().resolve("n2"));
    cluster.launch("n2", ALL);

    cluster.awaitAlarm("n3", "the data of n1 is damaged");
    assertThat(cluster.node("n1").process().awaitEnd(TIMEOUT)).isEqualTo(1);
    cluster.restartExited(ALL);
    cluster.awaitReady(ALL);
    assertThat(cluster.home().resolve("n1/before-repair")).doesNotExist();

    cluster.stop("n3");
    flipBit(largestFile("n3/log", "log_"), 0);
    cluster.launch("n3", ALL);
    cluster.awaitReady("n3");

    expectAllMessages();
    for (String name : ALL) {
      cluster.stop(name);
      cluster.run("store", "check", "--set", "data=" + cluster.home().resolve(name));
    }
  }

  @Test
  @Tag("release")
  void read_errors_on_all_nodes_do_not_mark_any_data_as_damaged(@TempDir Path disks)
      throws IOException {
    queueMessagesAlone();
    Map<String, FaultyDisk> byNode = new TreeMap<>();
    for (String name : ALL) {
      var disk = new FaultyDisk(Files.createDirectory(disks.resolve(name)));
      byNode.put(name, disk);
      if (name.equals("n1")) {
        Files.move(cluster.home().resolve(name), disk.watched().resolve("data"));
        disk.adopt();
      }
    }
    byNode.forEach(this::launchOn);
    cluster.awaitReady(ALL);
    MqttSocket first = cluster.open("n1", ProtocolVersion.MQTT_5);

    byNode.values().forEach(disk -> disk.failReads(FaultyDisk.Fault.EIO));
    first.sendConnect("subscriber", Connecting::persistent);
    assertThat(cluster.node("n1").process().awaitEnd(TIMEOUT)).isEqualTo(1);
    assertThat(cluster.node("n1").output()).contains("The disk has failed a read");
    for (String name : ALL) {
      cluster.awaitOutput(name, "Input/output error");
      cluster.kill(name);
    }
    byNode.values().forEach(FaultyDisk::heal);
    byNode.forEach(this::launchOn);

    cluster.awaitReady(ALL);
    assertThat(ALL)
        .allSatisfy(name -> assertThat(cluster.node(name).output()).doesNotContain("damaged"));
    expectAllMessages();
  }

  private void launchOn(String name, FaultyDisk disk) {
    cluster.launch(
        name,
        disk.environment(),
        List.of(cluster.members(ALL), "data=" + disk.watched().resolve("data")));
  }

  private void expectAllMessages() {
    MqttSocket reader = cluster.connect("n1", "subscriber", Connecting::persistent);
    for (int i = 0; i < MESSAGES; i++) {
      assertThat(text(reader.receive())).isEqualTo(payload(i));
    }
  }

  @Test
  void a_single_node_refuses_a_backup_of_a_damaged_store() throws IOException {
    queueMessagesAlone();
    cluster.startAlone("n1", Map.of());
    flipBit(largestFile("n1/state", ".sst"), 0.5);

    Api.Answer backup = cluster.api("n1").get("/api/v1/store/backup");

    assertThat(backup.is(409).body()).contains("The store is damaged", ".sst");
    cluster.awaitAlarm("n1", "store-damaged");
    assertThat(cluster.api("n1").get("/metrics").body()).contains("relais_store_damaged 1");
  }

  /// Queues messages on n1 while it runs as a single node, and stops it. The next start moves the
  /// messages into an SST file.
  private void queueMessagesAlone() {
    cluster.startAlone("n1", Map.of());
    cluster.connect("n1", "subscriber", Connecting::persistent).subscribe("t", 1).disconnect();
    MqttSocket publisher = cluster.connect("n1", "publisher", options -> options);
    for (int i = 0; i < MESSAGES; i++) {
      publisher.publish("t", payload(i), 1);
    }
    publisher.disconnect();
    cluster.stop("n1");
  }

  private static String payload(int number) {
    return number + "x".repeat(2_000);
  }

  private Path largestFile(String folder, String namePart) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.home().resolve(folder))) {
      return files
          .filter(file -> file.getFileName().toString().contains(namePart))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  /// @param fraction the position of the bit as a fraction of the file size, counted from the end
  ///   of the file header
  private static void flipBit(Path file, double fraction) throws IOException {
    try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long position = 20 + (long) (fraction * (double) bytes.length());
      bytes.seek(position);
      int original = bytes.read();
      bytes.seek(position);
      bytes.write(original ^ 1);
    }
  }
}
