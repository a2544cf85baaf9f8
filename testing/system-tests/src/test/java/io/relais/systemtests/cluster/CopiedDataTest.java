package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.DataDirectory;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Nodes that start from a copy of a data directory: a volume snapshot, or a cloned machine.
@Tag("cluster")
class CopiedDataTest {
  private static final String[] ALL = {"n1", "n2", "n3"};

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  @Tag("release")
  void a_node_with_newer_data_that_starts_last_exits_and_the_others_stay_ready()
      throws IOException {
    cluster.create(ALL);
    for (String name : List.of("n1", "n2")) {
      cluster.stop(name);
      copy(name, name + "-snapshot");
      cluster.launch(name, ALL);
      cluster.awaitReady(name);
    }
    MqttSocket publisher = cluster.connect("n3", "publisher", options -> options);
    for (int i = 1; i <= 300; i++) {
      publisher.publishRetained("count", String.valueOf(i), 1);
    }
    cluster.stop("n3");
    Stream.of("n1", "n2").forEach(cluster::kill);
    for (String name : List.of("n1", "n2")) {
      DataDirectory.delete(cluster.home().resolve(name));
      copy(name + "-snapshot", name);
      cluster.launch(name, ALL);
    }
    cluster.awaitReady("n1", "n2");

    ServerProcess newest = cluster.launch("n3", ALL);

    assertThat(newest.awaitEnd(TIMEOUT)).isEqualTo(1);
    assertThat(newest.output()).contains("that n1 and n2 do not have", "relais cluster recover");
    cluster.awaitAlarm("n1", "node-diverged");
    assertThat(List.of(cluster.readiness("n1"), cluster.readiness("n2"))).containsOnly(200);

    Path single = Files.writeString(cluster.home().resolve("single.yaml"), "node: {id: n3}\n");
    cluster.run("cluster", "recover", "-c", single.toString(), cluster.home() + "/n3");
    cluster.startAlone("n3", Map.of());
    MqttSocket reader = cluster.connect("n3", "reader", options -> options).subscribe("count", 1);
    assertThat(text(reader.receive())).isEqualTo("300");
  }

  @Test
  void a_clone_exits_and_does_not_replace_the_real_node_even_while_it_is_down() {
    cluster.create(ALL);
    cluster.stop("n3");
    copy("n3", "clone");
    cluster.launch("n3", ALL);
    cluster.awaitReady("n3");

    ServerProcess clone = launchClone();

    assertThat(clone.awaitEnd(TIMEOUT)).isEqualTo(1);
    assertThat(clone.output()).contains("is still running at " + cluster.address("n3"));
    cluster.awaitAlarm("n1", "node-cloned");

    cluster.stop("n3");
    ServerProcess restarted = launchClone();
    assertThat(restarted.awaitEnd(TIMEOUT)).isEqualTo(1);
    assertThat(restarted.output()).contains("is a copy");
    cluster.launch("n3", ALL);
    cluster.awaitReady("n3");
  }

  private ServerProcess launchClone() {
    String members = cluster.members("n1", "n2") + ",n3=" + cluster.address("clone");
    return cluster.launch("clone", Map.of(), List.of("node.id=n3", members));
  }

  private void copy(String from, String to) {
    Path home = cluster.home();
    Commands.run("cp", "-a", home.resolve(from).toString(), home.resolve(to).toString());
  }
}
