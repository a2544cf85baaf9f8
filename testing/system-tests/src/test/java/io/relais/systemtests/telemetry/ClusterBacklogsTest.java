package io.relais.systemtests.telemetry;

import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests full and paused backlogs on three nodes.
@Tag("cluster")
class ClusterBacklogsTest {
  private static final String[] NAMES = {"n1", "n2", "n3"};
  private static final int ROUNDS = 15;
  private static final int MESSAGES = 10;

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();

  private void change(String changes) {
    String body = Api.json("{'changes': {" + changes + "}}");
    soon(() -> nodes.api("n1").send("PATCH", "/api/v1/configuration", body).is(200));
  }

  private void publish() {
    MqttSocket client = nodes.connect("n1", "device", options -> options);
    for (int i = 0; i < MESSAGES; i++) {
      client.publish("plant/a", "{\"value\": 1" + " ".repeat(10_000) + "}", 1);
    }
  }

  @Test
  void an_absent_node_fills_no_backlog_and_a_removed_rule_keeps_only_what_a_sink_lacks() {
    nodes.embed();
    nodes.start(List.of(nodes.members(NAMES), "limits.store-bytes=1MiB"), NAMES);
    change("'telemetry.rules.plant': {'filter': 'plant/+'}");
    Api api = nodes.api("n1");
    publish();
    soon(() -> assertThat(sql(nodes.api("n3"), "SELECT count(*) FROM plant")).isEqualTo("[[10]]"));
    nodes.stop("n3");

    for (int i = 1; i < ROUNDS; i++) {
      soon(
          () ->
              assertThat(
                      api.get("/api/v1/rules")
                          .is(200)
                          .content()
                          .at("/items/0/backlogBytes")
                          .asLong())
                  .isLessThan(500_000));
      publish();
    }
    nodes.start(List.of(nodes.members(NAMES), "limits.store-bytes=1MiB"), "n3");

    soon(
        () ->
            assertThat(sql(nodes.api("n3"), "SELECT count(*) FROM plant"))
                .isEqualTo("[[" + ROUNDS * MESSAGES + "]]"));

    change(
        "'telemetry.sinks.web': {'type': 'http', 'url': 'http://127.0.0.1:%d'}, 'telemetry.rules.plant': {'filter': 'plant/+', 'to': ['history', 'web']}"
            .formatted(ServerProcess.freePort()));
    publish();
    change("'telemetry.rules.plant': null");

    soon(
        () ->
            assertThat(
                    api.get("/api/v1/backlogs").is(200).content().findValuesAsString("destination"))
                .containsExactly("web"));
    assertThat(
            nodes.api("n2").delete("/api/v1/backlogs/rule/plant").is(200).get("messages").asInt())
        .isEqualTo(MESSAGES);
  }
}
