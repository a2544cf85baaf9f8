package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.HistoryScenario.NODES;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests that the histories of a cluster agree after a restore, and after a node was away.
@Tag("cluster")
class HistoryRepairTest {
  private static final String RULE = "telemetry.rules.plant.filter=plant/{kind}";
  private static final List<String> N3 = List.of("n3");

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final HistoryScenario scenario = new HistoryScenario(cluster);

  @Test
  void the_backup_of_a_lagging_history_can_be_restored_on_another_node() throws IOException {
    scenario.start(NODES, RULE);
    scenario.write("a");
    scenario.assertHistories();
    scenario.stop(N3);
    scenario.start(N3); // without the rule, so that its messages wait for this node
    scenario.write("b");
    scenario.assertHistory("n1");
    scenario.assertHistory("n2");

    scenario.restore("n3", "n1", RULE);

    scenario.assertHistories();
  }

  @Test
  void a_node_gets_the_writes_and_deletions_of_a_rule_that_was_removed_while_it_was_away() {
    scenario.start(NODES);
    scenario.createRule();
    scenario.write("a");
    scenario.assertHistories();
    scenario.stop(N3);
    scenario.write("b");
    scenario.delete("a");
    scenario.removeRule();

    scenario.start(N3);
    scenario.assertHistories();
    scenario.assertNothingWaits();

    scenario.stop(N3);
    scenario.delete("b");
    scenario.stop(scenario.running);
    scenario.start(NODES);
    scenario.assertHistories();

    scenario.createRule();
    scenario.write("c");
    scenario.write("d");
    scenario.removeRule();
    scenario.delete("d");
    scenario.assertNoneIsBehind();
    scenario.assertHistories();
  }

  @Test
  @Tag("release")
  void a_history_that_is_ahead_of_a_recovered_store_misses_no_new_message() throws IOException {
    scenario.start(NODES);
    scenario.createRule();
    scenario.write("a");
    scenario.assertHistories();
    scenario.stop(List.of("n1"));
    scenario.write("b");
    scenario.assertHistories();

    scenario.recover("n1", "n2");

    scenario.assertHistories();
    scenario.write("c");
    scenario.assertHistories();
  }

  @Test
  @Tag("release")
  void rules_that_are_removed_under_traffic_end_alike_and_keep_no_deleted_points()
      throws Exception {
    scenario.start(NODES);
    List<String> rules = List.of("r0", "r1");
    rules.forEach(this::create);
    scenario.assertHistories();
    scenario.stop(N3);
    var isPublishing = new AtomicBoolean(true);
    MqttSocket device = cluster.connect("n1", "device", options -> options);
    var traffic =
        CompletableFuture.runAsync(
            () -> {
              while (isPublishing.get()) {
                rules.forEach(rule -> device.publish(rule + "/a", "1", 1));
              }
            });
    try {
      cluster.api("n1").delete("/api/v1/rules/r0").is(204);
      cluster.api("n2").delete("/api/v1/rules/r1").is(204);
      soon(() -> scenario.running.forEach(this::assertNoRules));
    } finally {
      isPublishing.set(false);
    }
    traffic.get();
    for (String rule : rules) {
      String count = "SELECT count(*) FROM " + rule;
      soon(
          () -> assertThat(sql(cluster.api("n1"), count)).isEqualTo(sql(cluster.api("n2"), count)));
    }

    device.publish("r0/a", "1", 1);
    scenario.api().delete("/api/v1/history/measurements/r0?tag=id:a").is(409);
    scenario.start(N3);
    soon(() -> scenario.api().delete("/api/v1/history/measurements/r0").is(204));
    create("r0");
    device.publish("r0/a", "2", 1);

    for (String node : NODES) {
      soon(() -> assertThat(sql(cluster.api(node), "SELECT value FROM r0")).isEqualTo("[[2.0]]"));
    }
    soon(scenario::assertNoneIsBehind);
  }

  private void create(String rule) {
    String definition = Api.json("{'filter': '" + rule + "/{id}'}");
    soon(() -> scenario.api().put("/api/v1/rules/" + rule, definition).is(204));
    for (String node : scenario.running) {
      soon(() -> assertThat(cluster.api(node).get("/api/v1/rules").body()).contains(rule + "/"));
    }
  }

  private void assertNoRules(String node) {
    assertThat(cluster.api(node).get("/api/v1/rules").is(200).get("items")).isEmpty();
  }
}
