package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests nodes that find each other like the pods of a Kubernetes headless service. A hosts file
/// simulates DNS.
@Tag("cluster")
class DiscoveryTest {
  private static final String SERVICE = "relais.test";

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final int port = ServerProcess.freePort();
  private final Path hosts = cluster.home().resolve("hosts");
  private final Path certs = cluster.home().resolve("certs");

  @Test
  void nodes_form_one_cluster_and_keep_it_when_their_addresses_change() throws IOException {
    cluster.run("certs", "--cluster", "all", "--dir", certs.toString());

    // r-1 and r-2 see only each other. They must not create a cluster, because with
    // `cluster.discovery.nodes=2` only r-0 and r-1 may do so.
    publish(Map.of("r-1", 11, "r-2", 12));
    launch("r-1");
    launch("r-2");
    cluster.awaitOutput("r-1", "Waiting for [r-0]");
    cluster.awaitOutput("r-2", "Waiting for [r-0]");

    publish(Map.of("r-0", 10, "r-1", 11, "r-2", 12));
    launch("r-0");
    cluster.awaitReady("r-0", "r-1");
    cluster.ctl("r-1", "add", "r-2");
    cluster.awaitReady("r-2");
    cluster.connect("r-0", "first", options -> options).publishRetained("kept", "from before", 1);

    // One node gets a new address, and another node takes over that node's old address.
    cluster.kill("r-1");
    cluster.kill("r-2");
    publish(Map.of("r-0", 10, "r-1", 13, "r-2", 11));
    launch("r-1");
    launch("r-2");
    cluster.awaitReady("r-1", "r-2");

    assertThat(
            text(
                cluster
                    .connect("r-1", "second", options -> options)
                    .subscribe("kept", 1)
                    .receive()))
        .isEqualTo("from before");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.status("r-0", "state"))
                    .isEqualTo(Map.of("r-0", "ready", "r-1", "ready", "r-2", "ready")));
  }

  @Test
  @Tag("release")
  void a_cluster_elects_a_leader_and_restarts_a_node_while_dns_fails() throws IOException {
    cluster.run("certs", "--cluster", "all", "--dir", certs.toString());
    publish(Map.of("r-0", 10, "r-1", 11, "r-2", 12));
    List.of("r-0", "r-1", "r-2").forEach(this::launch);
    cluster.awaitReady("r-0", "r-1");
    cluster.ctl("r-1", "add", "r-2");
    cluster.awaitReady("r-2");
    cluster.ctl("r-1", "transfer", "r-0");

    publish(Map.of());
    cluster.kill("r-2");
    launch("r-2");
    cluster.awaitReady("r-2");
    cluster.awaitOutput("r-1", "continues with its last known address");
    cluster.kill("r-0");

    cluster
        .connect("r-1", "publisher", options -> options)
        .publishRetained("kept", "without DNS", 1);
    assertThat(
            text(
                cluster
                    .connect("r-2", "reader", options -> options)
                    .subscribe("kept", 1)
                    .receive()))
        .isEqualTo("without DNS");
  }

  /// @param pods the last octet of each pod's IP address, by pod name
  private void publish(Map<String, Integer> pods) throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    pods.forEach(
        (name, last) -> lines.add("127.0.0.%d %s.%s %s".formatted(last, name, SERVICE, SERVICE)));
    Files.move(
        Files.write(hosts.resolveSibling("next"), lines), hosts, StandardCopyOption.ATOMIC_MOVE);
  }

  private void launch(String name) {
    cluster.launch(
        name,
        Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts),
        List.of(
            "cluster.discovery.dns=" + SERVICE + ":" + port,
            "cluster.discovery.nodes=2",
            "cluster.tls.certificate=" + certs.resolve("cluster-all.crt"),
            "cluster.tls.key=" + certs.resolve("cluster-all.key"),
            "cluster.tls.ca=" + certs.resolve("cluster-ca.crt")));
  }
}
