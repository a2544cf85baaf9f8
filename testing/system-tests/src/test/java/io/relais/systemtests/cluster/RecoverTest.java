package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.LoopbackCluster.ALL;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.manager.deployment.RecoveredLog;
import io.relais.manager.installation.ClusterFiles;
import io.relais.manager.installation.ScriptOutput;
import io.relais.server.store.StoreFiles;
import io.relais.storage.DataDirectory;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the `relais cluster recover` command.
@Tag("cluster")
class RecoverTest {
  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void the_only_node_with_data_keeps_all_messages_and_creates_a_new_cluster() throws IOException {
    cluster.run("certs", "--cluster", "all", "--days", "3");
    Path certs = cluster.home().resolve("certs");
    cluster.share(
        "cluster.tls.ca=" + certs.resolve("cluster-ca.crt"),
        "cluster.tls.certificate=" + certs.resolve("cluster-all.crt"),
        "cluster.tls.key=" + certs.resolve("cluster-all.key"));
    cluster.create(ALL);
    cluster.connect("n1", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
    cluster.connect("n2", "publisher", options -> options).publishNumbers("t", 0, 200);
    Stream.of(ALL).forEach(cluster::kill);
    DataDirectory.delete(cluster.home().resolve("n1"));
    DataDirectory.delete(cluster.home().resolve("n3"));
    Stream.of(ALL).forEach(name -> cluster.launch(name, ALL));
    cluster.awaitOutput("n2", "relais cluster recover");
    cluster.awaitOutput("n1", "run `relais cluster recover` on n2");
    cluster.kill("n2");
    Path data = cluster.home().resolve("n2");
    assertThat(StoreFiles.check(data).contents().queuedMessages()).isEqualTo(200);

    String output = cluster.run("cluster", "recover", data.toString());

    assertThat(output).containsPattern("queued messages +200").contains("n1 or n3");
    cluster.launch("n2", ALL);
    cluster.awaitReady(ALL);
    MqttSocket keeper = cluster.connect("n3", "keeper", Connecting::persistent);
    for (int i = 0; i < 200; i++) {
      assertThat(text(keeper.receive())).isEqualTo("" + i);
    }

    // Test certificate renewal on the same cluster, because starting another cluster is slow.
    await().atMost(TIMEOUT).until(() -> cluster.alarms("n1").contains("certificate-expires"));
    cluster.run("certs", "--cluster", "all", "--renew");
    await().atMost(TIMEOUT).until(() -> !cluster.alarms("n1").contains("certificate-expires"));
  }

  @Test
  @Tag("release")
  void a_node_that_was_recovered_by_mistake_does_not_stop_the_others() {
    cluster.create(ALL);
    cluster.connect("n1", "publisher", options -> options).publishRetained("t", "kept", 1);
    Stream.of(ALL).forEach(cluster::kill);
    cluster.run("cluster", "recover", cluster.home().resolve("n3").toString());
    cluster.launch("n3", ALL);
    cluster.launch("n1", ALL);
    cluster.awaitOutput("n1", "belongs to a different cluster");

    cluster.launch("n2", ALL);

    cluster.awaitReady("n1", "n2");
    cluster.awaitOutput("n3", "belongs to a different cluster");
    MqttSocket reader = cluster.connect("n2", "reader", options -> options).subscribe("t", 1);
    assertThat(text(reader.receive())).isEqualTo("kept");
  }

  @Test
  @Tag("release")
  void recovery_works_from_the_log_alone_and_can_skip_an_entry() throws IOException {
    cluster.create("n1");
    MqttSocket publisher = cluster.connect("n1", "publisher", options -> options);
    publisher.publishRetained("good", "kept", 1).publishRetained("bad", "deadly", 1);
    cluster.kill("n1");
    Path data = cluster.home().resolve("n1");
    assertTheManagerReadsTheMembers(data);
    DataDirectory.delete(data.resolve("state"));
    Commands.run("cp", "-a", data.toString(), data + "-copy");
    Commands.run("cp", "-a", data.toString(), data + "-json");
    String fullRecovery = cluster.run("cluster", "recover", data + "-copy");
    String json = cluster.run("cluster", "recover", "--json", data + "-json");
    assertThat(json).contains("\"result\":\"recovered\"", "\"retainedMessages\":2");
    RecoveredLog read = Objects.requireNonNull(RecoveredLog.parse("succeeded\n" + json));
    assertThat(fullRecovery).containsPattern("position +" + read.position() + "\n");
    String last =
        Pattern.compile("up to entry (\\d+)")
            .matcher(fullRecovery)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);

    String output = cluster.run("cluster", "recover", "--skip", last, "--set", "data=" + data);

    assertThat(fullRecovery).containsPattern("retained messages +2").contains("a cluster of one");
    assertThat(output)
        .contains("Skipped entry " + last + " of the log, from n1, with the commands {Append=1}");
    cluster.startAlone("n1", Map.of());
    MqttSocket reader = cluster.connect("n1", "reader", options -> options).subscribe("#", 1);
    assertThat(text(reader.receive())).isEqualTo("kept");
    assertThat(cluster.api("n1").get("/api/v1/retained").get("items")).hasSize(1);
  }

  private static void assertTheManagerReadsTheMembers(Path data) throws IOException {
    for (String file : List.of("log/cluster", "membership")) {
      var output = new ScriptOutput(Map.of("membership", Files.readAllLines(data.resolve(file))));
      assertThat(ClusterFiles.newestMembers(List.of(ClusterFiles.parse(output))))
          .as(file)
          .extracting(ClusterFiles.Member::name)
          .contains("n1");
    }
  }
}
