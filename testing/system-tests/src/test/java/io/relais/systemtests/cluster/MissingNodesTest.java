package io.relais.systemtests.cluster;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.ordering.ClusterView;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.RelaisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the API does while some nodes do not respond.
@Tag("cluster")
class MissingNodesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path data;

  @Test
  void a_node_that_hangs_is_reported_as_missing() throws Exception {
    var never = new CompletableFuture<byte[]>();
    try (var cluster = new LoopbackCluster(data)) {
      Api api = Api.ready(cluster.node("n1"));
      api.post("/api/v1/traces", json("{'name': 'one', 'topic': 'a'}")).is(201);
      await()
          .atMost(TIMEOUT)
          .until(() -> api.get("/api/v1/traces/one/download?node=n3").status() == 200);

      cluster.node("n3").administration().store().bus().answerBy(_ -> never.join());

      for (String path : List.of("drops", "metrics", "metrics/history", "traces/one")) {
        await()
            .atMost(TIMEOUT)
            .until(
                () -> api.get("/api/v1/" + path).is(200).body().contains("\"missing\":[\"n3\"]"));
      }
      assertThat(api.get("/api/v1/traces/one/download").body()).contains("'n3' are missing");
      assertThat(ctl(cluster.node("n1"), "ctl", "listeners"))
          .contains(" node ", " n1 ", "n3 did not respond");
      assertThat(ctl(cluster.node("n1"), "ctl", "listeners", "--node", "n2"))
          .contains(" n2 ")
          .doesNotContain("n1", "n3");
    } finally {
      never.complete(new byte[0]);
    }
  }

  @Test
  void a_node_without_a_majority_serves_reads_and_refuses_changes() {
    try (var cluster = new LoopbackCluster(data)) {
      String leader =
          await().atMost(TIMEOUT).until(() -> leader(cluster.node("n1")), name -> !name.isEmpty());
      List<String> followers =
          Stream.of("n1", "n2", "n3").filter(name -> !name.equals(leader)).toList();
      Api api = Api.ready(cluster.node(followers.getFirst()));
      String retained = json("{'topic': 'a', 'payload': 'kept', 'retain': true}");
      api.post("/api/v1/publish", retained).is(200);

      cluster.node(leader).close();
      await()
          .atMost(TIMEOUT)
          .until(() -> api.get("/api/v1/nodes").body().matches(".*leaderChanges\":[1-9].*"));
      cluster.node(followers.getLast()).close();
      await().atMost(TIMEOUT).until(() -> api.get("/health/ready").status() == 503);
      await().atMost(TIMEOUT).until(() -> api.get("/api/v1/alarms").body().contains("no-quorum"));

      Api.Answer refused =
          api.post("/api/v1/bans", json("{'kind': 'client', 'value': 'a'}")).is(503);
      assertThat(refused.text("detail")).contains("Nothing was changed", "start the nodes");
      assertThat(api.post("/api/v1/publish", retained).is(503).text("type")).endsWith("no-quorum");
      api.post("/api/v1/publish", json("{'topic': 'a'}")).is(200);
      assertThat(api.get("/api/v1/retained").get("items")).hasSize(1);
      assertThat(api.get("/api/v1/clients").get("missing")).hasSize(2);
      assertThat(api.post("/api/v1/explain/connect", "{}").text("outcome")).isEqualTo("denied");
      api.get("/api/v1/store/backup").is(200);
    }
  }

  private static String leader(EmbeddedRelais node) {
    ClusterView view = Objects.requireNonNull(node.administration().store().cluster());
    return Objects.requireNonNullElse(view.leader(), "");
  }

  private String ctl(EmbeddedRelais node, String... arguments) throws Exception {
    Path out = data.resolve("out");
    var builder = new ProcessBuilder(RelaisProcess.command(List.of(), arguments));
    builder.environment().put("RELAIS_URL", "http://127.0.0.1:" + node.api().getPort());
    builder.environment().put("RELAIS_PASSWORD", Api.PASSWORD);
    Process process = builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
    try {
      assertThat(process.waitFor(TIMEOUT)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(out);
  }
}
