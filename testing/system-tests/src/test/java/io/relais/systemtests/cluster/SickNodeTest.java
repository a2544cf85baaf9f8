package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Commands;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests running nodes that have wrong data or a full disk, or that are too slow.
@Tag("cluster")
class SickNodeTest {
  private static final String[] ALL = {"n1", "n2", "n3"};

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void a_diverged_node_exits_and_then_copies_the_data_of_the_other_nodes() throws IOException {
    Path older = cluster.home().resolve("older");
    retainAlone("first");
    Commands.run("cp", "-a", cluster.home().resolve("n1/state").toString(), older.toString());
    retainAlone("second");
    cluster.create(ALL);
    assertThat(cluster.alarms("n2")).doesNotContain("replica-differs");
    cluster.kill("n1");
    try (Stream<Path> checkpoints = Files.list(cluster.home().resolve("n1/checkpoints"))) {
      Path newest = checkpoints.sorted().toList().getLast();
      DataDirectory.delete(newest);
      Files.move(older, newest);
    }
    DataDirectory.delete(cluster.home().resolve("n1/state"));

    ServerProcess wrong = cluster.launch("n1", ALL);

    assertThat(wrong.awaitEnd(TIMEOUT)).isEqualTo(1);
    assertThat(wrong.output()).contains("the data of this node differs from the data of n2 and n3");
    cluster.awaitAlarm("n2", "the data on n1 has diverged");
    cluster.kill("n2");
    cluster.launch("n1", ALL);
    cluster.awaitOutput("n1", "Not running: [n2]");
    assertThat(cluster.home().resolve("n1/checkpoints")).isNotEmptyDirectory();
    assertThat(cluster.home().resolve("n1/state/CURRENT")).exists();

    cluster.launch("n2", ALL);
    cluster.awaitReady("n1", "n2");
    MqttSocket reader = cluster.connect("n1", "reader", options -> options);
    assertThat(text(reader.subscribe("second", 1).receive())).isEqualTo("kept");
    assertThat(cluster.status("n1", "state")).containsValue("ready").doesNotContainValue("gone");
  }

  private void retainAlone(String topic) {
    cluster.startAlone("n1", Map.of());
    cluster
        .connect("n1", "publisher", options -> options)
        .publishRetained(topic, "kept", 1)
        .disconnect();
    cluster.node("n1").process().terminate();
  }

  @Test
  void a_leader_whose_disk_hangs_hands_over_and_publishers_slow_down_for_a_slow_follower()
      throws IOException {
    FaultyDisk disk = startWithFaultyDiskOnN3();
    MqttSocket publisher = cluster.connect("n1", "publisher", options -> options);
    String megabyte = "x".repeat(1_000_000);

    handsOverWhenItsDiskHangs(disk, publisher);
    cluster.ctl("n1", "transfer", "n1");

    disk.slowSyncs(Duration.ofSeconds(3));
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(TIMEOUT)
        .until(
            () -> {
              publisher.publishRetained("t", megabyte, 1);
              return cluster
                  .api("n1")
                  .get("/api/v1/alarms?node=n1")
                  .toString()
                  .contains("n3 is far behind");
            });

    disk.heal();
    publisher.publishRetained("t", "last", 1);
    MqttSocket reader = cluster.connect("n3", "reader", options -> options).subscribe("t", 1);
    await().pollInSameThread().atMost(TIMEOUT).until(() -> text(reader.receive()).equals("last"));
    assertThat(cluster.node("n3").output()).doesNotContain("so far behind");
  }

  @Test
  @Tag("release")
  void a_full_follower_steps_aside_while_the_others_are_a_majority_and_catches_up_later()
      throws IOException {
    FaultyDisk disk = startWithFaultyDiskOnN3();
    MqttSocket publisher = cluster.connect("n1", "publisher", options -> options);

    disk.free(100 << 20);

    // Query only n1, because it refuses messages until it knows that n3 has stepped aside.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.api("n1").get("/api/v1/alarms?node=n1").is(200).body())
                    .contains("n3 has stepped aside"));
    assertThat(cluster.readiness("n3")).isEqualTo(503);
    publisher.publishRetained("t", "without n3", 1);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              assertThat(cluster.api("n1").get("/api/v1/alarms?node=n3").is(200).body())
                  .contains("node-stepped-aside", "disk-nearly-full");
              assertThat(cluster.api("n3").get("/api/v1/alarms?node=n1").is(200).body())
                  .contains("node-stepped-aside");
            });

    cluster.kill("n2");
    await()
        .pollInSameThread()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              MqttSocket refused = cluster.connect("n3", "refused", options -> options);
              refused.send(
                  new Packet.Publish(false, 1, true, "other", 1, Properties.NONE, new byte[1]));
              assertThat(refused.expect(Packet.Puback.class).reason())
                  .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
            });

    disk.heal();
    cluster.awaitOutput("n3", "Relais accepts all messages");
    MqttSocket reader = cluster.connect("n3", "reader", options -> options).subscribe("t", 1);
    assertThat(text(reader.receive())).isEqualTo("without n3");
  }

  @Test
  @Tag("release")
  void a_queue_is_full_by_the_room_on_the_node_with_the_least_space() throws IOException {
    startWithFaultyDiskOnN3((512 + 24) << 20); // the reserve is 512 MiB
    cluster.connect("n2", "abandoned", options -> options.persistent()).subscribe("a", 1).cut();
    MqttSocket small =
        cluster.connect("n2", "small", options -> options.persistent()).subscribe("b", 1);
    MqttSocket publisher = cluster.connect("n1", "publisher", options -> options);
    var large = new Packet.Publish(false, 1, false, "a", 1, Properties.NONE, new byte[500_000]);

    Packet.Puback refusal =
        await()
            .pollInSameThread()
            .atMost(TIMEOUT)
            .until(
                () -> publisher.send(large).expect(Packet.Puback.class),
                ack -> ack.reason().isError());

    assertThat(refusal.properties().string(Property.REASON_STRING))
        .isEqualTo("A matching queue is full");
    assertThat(cluster.api("n1").get("/api/v1/clients/publisher/timeline").is(200).body())
        .as("only operators learn the name of the queue")
        .contains("'abandoned'", "room");
    publisher.publish("b", "flows", 1);
    assertThat(text(small.receive())).isEqualTo("flows");
  }

  @Test
  @Tag("release")
  void an_alarm_names_the_follower_that_delays_subscriptions() throws IOException {
    FaultyDisk disk = startWithFaultyDiskOnN3();
    MqttSocket publisher = cluster.connect("n3", "publisher", options -> options);
    MqttSocket subscriber = cluster.connect("n1", "subscriber", options -> options);

    disk.slowSyncs(Duration.ofMillis(400));

    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(TIMEOUT)
        .until(
            () -> {
              int packetId = publisher.nextPacketId();
              publisher.send(
                  new Packet.Publish(false, 1, true, "t", packetId, Properties.NONE, new byte[1]));
              subscriber.subscribe("other/" + packetId, 1);
              publisher.expect(Packet.Puback.class);
              return cluster.alarms("n1").contains("n3 delays");
            });
    assertThat(cluster.alarms("n1")).doesNotContain("n1 delays", "n2 delays");
  }

  /// Starts the cluster with a faulty disk on n3, and makes n1 the leader.
  private FaultyDisk startWithFaultyDiskOnN3() throws IOException {
    return startWithFaultyDiskOnN3(0);
  }

  /// @param freeBytes the free space that n3 sees, or 0 for the real value
  private FaultyDisk startWithFaultyDiskOnN3(long freeBytes) throws IOException {
    var disk = new FaultyDisk(Files.createDirectory(cluster.home().resolve("disk")));
    disk.free(freeBytes);
    cluster.launch("n1", ALL);
    cluster.launch("n2", ALL);
    cluster.launch(
        "n3",
        disk.environment(),
        List.of(cluster.members(ALL), "data=" + disk.watched().resolve("data")));
    cluster.awaitReady(ALL);
    cluster.ctl("n1", "transfer", "n1");
    return disk;
  }

  private void handsOverWhenItsDiskHangs(FaultyDisk disk, MqttSocket publisher) {
    cluster.ctl("n1", "transfer", "n3");
    Api sick = cluster.api("n3");
    disk.slowSyncs(Duration.ofHours(1));

    publisher.publishRetained("t", "acknowledged by the others", 1);

    await().atMost(TIMEOUT).until(() -> sick.get("/health/ready").status() == 503);
    await()
        .atMost(TIMEOUT)
        .until(() -> sick.get("/api/v1/alarms?node=n3").body().contains("sync-slow"));
    disk.heal();
    await().atMost(TIMEOUT).until(() -> sick.get("/health/ready").status() == 200);
  }
}
