package io.relais.systemtests.telemetry;

import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests real node processes that are killed, lose power or fill their disk while they record
/// messages as time series.
@Tag("faults")
class HistoryFaultsTest {
  private static final String RULE = "telemetry.rules.plant.filter=plant/{kind}";
  private static final int WINDOW = 50;

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  private final BitSet acknowledged = new BitSet();
  private int next;

  /// Sends numbers at QoS 1, interleaved with QoS 0 messages on another topic. No number is sent
  /// twice on a topic.
  private void send(MqttSocket client) {
    for (int i = 1; i <= WINDOW; i++) {
      client
          .sendPublish("plant/sure", "" + next, 1, i)
          .sendPublish("plant/quick", "" + next++, 0, 0);
    }
  }

  private void publish(MqttSocket client) {
    send(client);
    for (int i = 1; i <= WINDOW; i++) {
      assertThat(client.expect(Packet.Puback.class).reason()).isEqualTo(ReasonCode.SUCCESS);
    }
    acknowledged.set(next - WINDOW, next);
  }

  private void assertEachPointStoredOnce(String node) {
    Api api = nodes.api(node);
    soon(
        () -> {
          var missing = (BitSet) acknowledged.clone();
          api.post(
                  "/api/v1/history/sql/export",
                  "{\"sql\": \"SELECT value::INT FROM plant WHERE kind = 'sure'\"}")
              .is(200)
              .body()
              .lines()
              .skip(1)
              .forEach(line -> missing.clear(Integer.parseInt(line)));
          assertThat(missing.cardinality())
              .as("lost on %s, from %d on", node, missing.nextSetBit(0))
              .isZero();
        });
    assertThat(sql(api, "SELECT count(*) - count(DISTINCT (kind, value)) FROM plant"))
        .as("doubled on %s", node)
        .isEqualTo("[[0]]");
  }

  @Test
  void kills_and_power_cuts_neither_lose_nor_duplicate_a_point() throws IOException {
    long seed = Long.getLong("relais.seed", 18);
    System.out.println("seed " + seed);
    var random = new Random(seed);
    var disk = new FaultyDisk(Files.createDirectory(nodes.home().resolve("disk")));
    String data = "data=" + disk.watched().resolve("data");

    for (int round = 0; round < Integer.getInteger("relais.chaos.rounds", 5); round++) {
      nodes.startAlone("n", disk.environment(), RULE, data);
      MqttSocket client = nodes.connect("n", "device", options -> options);
      publish(client);
      assertEachPointStoredOnce("n");
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(1_500));
      while (System.nanoTime() < end) {
        publish(client);
      }
      assertThat(Files.readAllLines(Path.of("/proc/" + nodes.node("n").pid() + "/maps")))
          .as("the temporary copy of DuckDB")
          .filteredOn(line -> line.contains("libduckdb"))
          .isNotEmpty()
          .allMatch(line -> line.endsWith("(deleted)"));
      send(client);
      nodes.kill("n");
      if (round % 2 == 1) {
        System.out.println(
            disk.cut(
                FaultyDisk.Remains.values()[random.nextInt(FaultyDisk.Remains.values().length)],
                random));
      }
    }

    nodes.startAlone("n", disk.environment(), RULE, data);
    publish(nodes.connect("n", "device", options -> options));
    assertEachPointStoredOnce("n");
    System.out.println(acknowledged.cardinality() + " points were acknowledged");
  }

  @Test
  void a_power_cut_does_not_lose_the_new_log_that_follows_a_checkpoint() throws IOException {
    var disk = new FaultyDisk(Files.createDirectory(nodes.home().resolve("disk")));
    String data = "data=" + disk.watched().resolve("data");
    nodes.startAlone("n", disk.environment(), RULE, data);
    publish(nodes.connect("n", "device", options -> options));
    assertEachPointStoredOnce("n");
    // At a clean shutdown, DuckDB checkpoints and deletes its write-ahead log, so the next run must
    // create a new log file.
    assertThat(nodes.node("n").process().terminate()).isZero();

    nodes.startAlone("n", disk.environment(), RULE, data);
    MqttSocket client = nodes.connect("n", "device", options -> options);
    Api api = nodes.api("n");
    // Each round also makes the store sync how far DuckDB had recorded the messages in the previous
    // round, so the store deletes its own copies of them. Count the points with a query, because an
    // export would sync DuckDB's folder and so hide the loss of the new write-ahead log.
    for (int round = 0; round < 3; round++) {
      publish(client);
      soon(
          () ->
              assertThat(sql(api, "SELECT count(*) FROM plant WHERE kind = 'sure'"))
                  .isEqualTo("[[" + next + "]]"));
    }
    nodes.kill("n");
    System.out.println(disk.cut(FaultyDisk.Remains.STRICT, new Random(1)));

    nodes.startAlone("n", disk.environment(), RULE, data);
    assertEachPointStoredOnce("n");
  }

  @Test
  void on_a_nearly_full_disk_the_history_pauses_and_the_broker_keeps_running() throws Exception {
    Path disk = Files.createDirectory(nodes.home().resolve("disk"));
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", disk.toString()),
        "only root can mount a small file system");
    try {
      nodes.startAlone(
          "n", Map.of(), RULE, "data=" + disk.resolve("data"), "limits.disk-reserve-bytes=16MiB");
      MqttSocket client = nodes.connect("n", "device", options -> options);
      Path filler = disk.resolve("filler");

      assertThat(run("fallocate", "-l", "170M", filler.toString())).isTrue();
      soon(
          () -> {
            publish(client);
            assertThat(nodes.api("n").get("/api/v1/sinks").body())
                .contains("The disk is nearly full");
          });
      Files.delete(filler);

      assertEachPointStoredOnce("n");
    } finally {
      run("umount", "--lazy", disk.toString());
    }
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).start().waitFor() == 0;
  }

  @Test
  @Tag("release")
  void each_node_gets_the_same_history_and_a_new_leader_continues_the_sink() throws IOException {
    String[] names = {"n1", "n2", "n3"};
    nodes.create(names);
    try (var service = new Service()) {
      soon(
          () ->
              nodes
                  .api("n1")
                  .send(
                      "PATCH",
                      "/api/v1/configuration",
                      Api.json(
                          "{'changes': {'telemetry.sinks.web': {'type': 'http', 'url': '%s'}, 'telemetry.rules.plant': {'filter': 'plant/{kind}', 'to': ['history', 'web']}}}"
                              .formatted(service.url())))
                  .is(200));
      String leader =
          await()
              .atMost(ProcessCluster.TIMEOUT)
              .until(
                  () ->
                      nodes.status("n1", "role").entrySet().stream()
                          .filter(entry -> entry.getValue().equals("leader"))
                          .findFirst(),
                  Optional::isPresent)
              .orElseThrow()
              .getKey();
      String other = leader.equals("n2") ? "n3" : "n2";
      MqttSocket client = nodes.connect(other, "device", options -> options);
      publish(client);
      soon(() -> assertThat(service.values()).contains(WINDOW - 1));
      service.status = 503;
      publish(client);

      nodes.kill(leader);
      service.status = 204;
      publish(nodes.connect(other, "second", options -> options));
      soon(() -> assertThat(service.values()).containsAll(acknowledged.stream().boxed().toList()));
      nodes.launch(leader, names);
      nodes.awaitReady(leader);

      String all = "FROM plant ORDER BY time";
      for (String name : names) {
        assertEachPointStoredOnce(name);
        soon(() -> assertThat(sql(nodes.api(name), all)).isEqualTo(sql(nodes.api(other), all)));
      }
      assertThat(
              nodes
                  .api(other)
                  .getFromAllNodes("/api/v1/sinks")
                  .content()
                  .findValuesAsString("name"))
          .containsExactly("history", "history", "history", "web");
      soon(() -> nodes.api(other).delete("/api/v1/history/measurements/plant").is(204));
      assertThat(nodes.api(leader).get("/api/v1/history/series").get("items")).isEmpty();
    }
  }

  @Test
  @Tag("release")
  void a_node_that_cannot_apply_the_rules_of_the_api_keeps_their_messages() {
    String cluster = "cluster.members=n=127.0.0.1:" + ServerProcess.freePort();
    String[] whole = {
      cluster,
      "telemetry.sinks.web.type=http",
      "telemetry.sinks.web.url=http://127.0.0.1:" + ServerProcess.freePort()
    };
    nodes.startAlone("n", Map.of(), whole);
    nodes
        .api("n")
        .put(
            "/api/v1/rules/plant", Api.json("{'filter': 'plant/{kind}', 'to': ['history', 'web']}"))
        .is(204);
    nodes.kill("n");

    nodes.startAlone("n", Map.of(), cluster);
    publish(nodes.connect("n", "device", options -> options));
    nodes.kill("n");
    nodes.startAlone("n", Map.of(), whole);

    assertEachPointStoredOnce("n");
  }
}
