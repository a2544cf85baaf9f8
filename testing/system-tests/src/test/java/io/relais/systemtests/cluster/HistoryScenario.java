package io.relais.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.core.ThrowingRunnable;

/// Operates three nodes with the data rule `plant`, and knows which points their histories must
/// have.
final class HistoryScenario {
  static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String RULE = "/api/v1/rules/plant";
  private static final int POINTS = 50;

  final List<String> running = new ArrayList<>();
  private final ProcessCluster cluster;
  private final Map<String, Integer> expected = new TreeMap<>(); // the points, by series

  HistoryScenario(ProcessCluster cluster) {
    this.cluster = cluster;
    cluster.embed();
  }

  void start(List<String> nodes, String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add(cluster.members(NODES.toArray(String[]::new)));
    cluster.start(all, nodes.toArray(String[]::new));
    running.addAll(nodes);
  }

  void stop(List<String> nodes) {
    List<String> stopped = List.copyOf(nodes);
    stopped.parallelStream().forEach(cluster::stop);
    running.removeAll(stopped);
  }

  Api api() {
    return cluster.api(running.getFirst());
  }

  void createRule() {
    soon(() -> api().put(RULE, Api.json("{'filter': 'plant/{kind}'}")).is(204));
    running.forEach(node -> soon(() -> assertThat(hasRule(cluster.api(node))).isTrue()));
  }

  void removeRule() {
    assertHistories();
    soon(() -> api().delete(RULE).is(204));
    running.forEach(node -> soon(() -> assertThat(hasRule(cluster.api(node))).isFalse()));
  }

  private static boolean hasRule(Api api) {
    return api.get("/api/v1/rules")
        .is(200)
        .get("items")
        .findValuesAsString("name")
        .contains("plant");
  }

  void write(String series) {
    MqttSocket client = cluster.connect(running.getFirst(), "device", options -> options);
    client.publishNumbers("plant/" + series, 0, POINTS);
    client.disconnect();
    expected.merge(series, POINTS, Integer::sum);
  }

  /// Without a rule, the request fails if a node is away, but the other nodes have carried it out.
  /// It is refused while messages of the removed rule wait.
  void delete(String series) {
    Api.Answer answer = api().delete("/api/v1/history/measurements/plant?tag=kind:" + series);
    if (answer.status() == 409 && !hasRule(api())) {
      return;
    }
    if (running.size() == NODES.size() || hasRule(api())) {
      answer.is(204);
    }
    expected.remove(series);
  }

  /// Forms a new cluster from the store of one node and the history of another.
  void recover(String store, String history) throws IOException {
    stop(running);
    Path kept = cluster.home().resolve(store);
    cluster.run("cluster", "recover", kept.toString());
    DataDirectory.delete(kept.resolve("history"));
    Files.move(cluster.home().resolve(history).resolve("history"), kept.resolve("history"));
    for (String node : NODES) {
      if (!node.equals(store)) {
        DataDirectory.delete(cluster.home().resolve(node));
      }
    }
    start(NODES);
  }

  /// Replaces the whole cluster with a backup.
  void restore(String from, String onto, String... settings) throws IOException {
    String file = cluster.home().resolve(System.nanoTime() + ".backup").toString();
    cluster.run("store", "backup", file, "--url", cluster.url(from));
    stop(running);
    for (String node : NODES) {
      DataDirectory.delete(cluster.home().resolve(node));
    }
    assertThat(cluster.run("store", "restore", file, cluster.home().resolve(onto).toString()))
        .contains("OK");
    start(NODES, settings);
  }

  void assertHistories() {
    running.forEach(this::assertHistory);
  }

  /// Waits until a node calls its history complete, and has exactly the expected points.
  void assertHistory(String node) {
    Api api = cluster.api(node);
    soon(
        () -> {
          assertThat(api.get("/metrics").body())
              .as("the metrics of " + node)
              .contains("\nrelais_cluster_history_complete 1");
          assertThat(pointsOf(api)).as("the points of " + node).isEqualTo(expected);
        });
  }

  /// A backup makes a node compare its history at once, and is refused if another node has more.
  void assertNoneIsBehind() {
    running.forEach(node -> cluster.api(node).get("/api/v1/store/backup").is(200));
  }

  /// Waits until no backlog has messages, whether it is paused or not.
  void assertNothingWaits() {
    soon(() -> assertThat(api().get("/api/v1/backlogs").is(200).get("items")).isEmpty());
  }

  private static Map<String, Integer> pointsOf(Api api) {
    Map<String, Integer> found = new TreeMap<>();
    if (!api.get("/api/v1/history/series").is(200).get("items").isEmpty()) {
      api.post(
              "/api/v1/history/sql",
              Api.json("{'sql': 'SELECT kind, count(*) FROM plant GROUP BY kind'}"))
          .is(200)
          .get("rows")
          .forEach(row -> found.put(row.get(0).asString(), row.get(1).asInt()));
    }
    return found;
  }

  private static void soon(ThrowingRunnable assertion) {
    await().pollInSameThread().atMost(Duration.ofSeconds(45)).untilAsserted(assertion);
  }
}
