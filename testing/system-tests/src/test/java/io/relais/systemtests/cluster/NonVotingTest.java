package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class NonVotingTest {
  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void a_non_voting_member_serves_clients_but_never_counts_for_the_majority() throws IOException {
    cluster.create("n1");
    cluster.connect("n1", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
    cluster.ctl("n1", "add", "--non-voting", "n2", cluster.address("n2"));
    start("n2");
    publish("n2", "a");
    assertThat(cluster.status("n2", "role")).containsEntry("n2", "learner");
    cluster.api("n1").post("/api/v1/cluster/transfer", Api.json("{'node': 'n2'}")).is(409);

    cluster.kill("n1");
    await().atMost(TIMEOUT).until(() -> cluster.alarms("n2").contains("no-quorum"));
    start("n1");
    publish("n2", "b");
    cluster.kill("n2");
    publish("n1", "c");
    await().atMost(TIMEOUT).until(() -> cluster.alarms("n1").contains("node-gone"));
    DataDirectory.delete(cluster.home().resolve("n2"));
    start("n2");

    MqttSocket keeper = cluster.connect("n2", "keeper", Connecting::persistent);
    assertThat(text(keeper.receive()) + text(keeper.receive()) + text(keeper.receive()))
        .isEqualTo("abc");
    cluster.ctl("n1", "remove", "n2");
    assertThat(cluster.node("n2").process().awaitEnd(TIMEOUT)).isZero();
    publish("n1", "d");
  }

  private void start(String name) {
    cluster.launch(name, "n1", "n2");
    cluster.awaitReady(name);
  }

  private void publish(String node, String payload) {
    cluster.connect(node, "publisher", options -> options).publish("t", payload, 1).disconnect();
  }
}
