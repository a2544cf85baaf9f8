package io.relais.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Checks that each node shows operators the state of all nodes.
@Tag("cluster")
class MembersTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path data;
  private final String members =
      NAMES.stream()
          .map(name -> name + "=127.0.0.1:" + ServerProcess.freePort())
          .collect(Collectors.joining(","));
  private List<EmbeddedRelais> nodes = List.of();

  private EmbeddedRelais start(String name) {
    return EmbeddedRelais.start(
        "node.id=" + name,
        "store=disk",
        "data=" + data.resolve(name),
        "cluster.members=" + members);
  }

  @AfterEach
  void close() {
    nodes.parallelStream().forEach(EmbeddedRelais::close);
  }

  @Test
  void a_node_reports_the_state_of_each_member_and_whether_there_is_a_quorum() {
    nodes = NAMES.parallelStream().map(this::start).toList();
    Api first = Api.ready(nodes.getFirst());
    Api last = first.on(nodes.getLast());

    await()
        .atMost(TIMEOUT)
        .until(() -> of(last, "state").values().stream().allMatch("ready"::equals));
    assertThat(of(last, "state")).containsOnlyKeys(NAMES);
    assertThat(of(last, "role").values())
        .containsExactlyInAnyOrder("leader", "follower", "follower");
    await().atMost(TIMEOUT).until(() -> of(first, "lag").values().stream().allMatch("0"::equals));
    assertThat(first.get("/health/ready").is(200).text("status")).isEqualTo("up");

    nodes.get(1).close();

    await().atMost(TIMEOUT).until(() -> "gone".equals(of(first, "state").get("n2")));
    await().atMost(TIMEOUT).until(() -> alarms(last).contains("node-gone"));
    assertThat(first.get("/health/ready").is(200).text("status")).isEqualTo("up");

    nodes.getLast().close();

    await().atMost(TIMEOUT).until(() -> first.get("/health/ready").status() == 503);
    assertThat(first.get("/health/ready").text("status")).isEqualTo("no-quorum");
    await().atMost(TIMEOUT).until(() -> alarms(first).contains("no-quorum"));
    Api again = Api.ready(nodes.getFirst(), Api.PASSWORD);
    assertThat(of(again, "state")).containsEntry("n1", "no-quorum").containsEntry("n3", "gone");
  }

  private static Map<String, String> of(Api api, String field) {
    return items(api, "/api/v1/nodes").stream()
        .collect(Collectors.toMap(node -> node.get("id").asString(), n -> n.get(field).asString()));
  }

  private static List<String> alarms(Api api) {
    return items(api, "/api/v1/alarms").stream()
        .map(alarm -> alarm.get("name").asString())
        .toList();
  }

  private static List<JsonNode> items(Api api, String path) {
    return StreamSupport.stream(api.get(path).get("items").spliterator(), false).toList();
  }
}
