package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.storage.DataDirectory;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/// Tests what operators see of a cluster whose replicated log is on an external server. The tests
/// use only Redis, although Kafka and RabbitMQ are supported too.
@Tag("cluster")
class ExternalLogTest {
  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  @Tag("release")
  void after_a_failover_that_loses_entries_the_nodes_report_it_exit_and_rejoin()
      throws IOException {
    try (RealServer primary = redis("primary", "repl-diskless-sync-delay 0");
        RealServer replica = redis("replica", "replicaof 127.0.0.1 " + primary.port());
        var second = new Jedis("127.0.0.1", replica.port())) {
      String both = primary.url() + ",127.0.0.1:" + replica.port();
      use(both, 1);
      cluster.create("n1", "n2");
      cluster.connect("n2", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
      MqttSocket publisher = cluster.connect("n1", "publisher", options -> options);
      publisher.send(
          new Packet.Publish(false, 1, false, "t", 1, level("replicated"), new byte[] {'a'}));
      assertThat(publisher.expect(Packet.Puback.class).properties()).isEqualTo(level("received"));
      assertThat(cluster.alarms("n1")).doesNotContain("no-quorum");
      cluster.kill("n2");

      second.replicaof("127.0.0.1", ServerProcess.freePort());
      publisher.sendPublish("t", "only on the primary", 1, 2);
      await().atMost(TIMEOUT).until(() -> cluster.alarms("n1").contains("0 replicas confirmed"));
      publisher.expectNothingFor(Duration.ofMillis(100));
      cluster.kill("n1");
      use(both, 0);
      cluster.create("n1", "n2");
      primary.kill();
      second.replicaofNoOne();

      for (String name : new String[] {"n1", "n2"}) {
        assertThat(cluster.node(name).process().awaitEnd(TIMEOUT)).isEqualTo(1);
        assertThat(cluster.node(name).output())
            .contains("has lost it. Acknowledged messages may be lost");
      }
      cluster.create("n1", "n2");
      cluster.connect("n2", "publisher", options -> options).publish("t", "b", 1);
      MqttSocket keeper = cluster.connect("n1", "keeper", Connecting::persistent);
      assertThat(text(keeper.receive()) + text(keeper.receive())).isEqualTo("ab");
      await().atMost(TIMEOUT).until(() -> cluster.alarms("n1").contains("log-lost"));

      primary.startAgain();
      cluster.kill("n2");
      cluster.launch("n2", "n1", "n2");
      cluster.awaitOutput("n2", "Several servers are primaries");
    }
  }

  @Test
  void one_node_is_enough_and_its_data_outlives_the_log() throws IOException {
    try (RealServer server = redis("server");
        var redis = new Jedis("127.0.0.1", server.port())) {
      use(server.url(), 0);
      cluster.create("n1", "n2");
      cluster.kill("n1");
      cluster.connect("n2", "publisher", options -> options).publishRetained("t", "kept", 1);
      await().atMost(TIMEOUT).until(() -> "leader".equals(cluster.status("n2", "role").get("n2")));

      DataDirectory.delete(cluster.home().resolve("n1"));
      cluster.launch("n1", "n1", "n2");
      cluster.awaitReady("n1");
      assertThat(retained("n1")).isEqualTo("kept");
      assertRefused("A new cluster needs an empty log", cluster.launch("other", "other"));
      cluster.kill("n1");
      cluster.share();
      assertRefused("created with a cluster.log of type redis", cluster.launch("n1", "n1", "n2"));

      redis.del("relais-log");
      await().atMost(TIMEOUT).until(() -> cluster.alarms("n2").contains("does not exist"));
      cluster.kill("n2");
      use(server.url(), 0);
      cluster.launch("n2", "n1", "n2");
      cluster.awaitOutput("n2", "does not exist");
      cluster.kill("n2");
      DataDirectory.delete(cluster.home().resolve("n2/log"));
      DataDirectory.delete(cluster.home().resolve("n1"));
      cluster.create("n1", "n2");
      assertThat(retained("n1")).isEqualTo("kept");
    }
  }

  private RealServer redis(String name, String... options) throws IOException {
    return RealServer.redis(Files.createDirectory(cluster.home().resolve(name)), options);
  }

  private void use(String url, int replicas) {
    cluster.share(
        "cluster.log.type=redis", "cluster.log.url=" + url, "cluster.log.replicas=" + replicas);
  }

  private String retained(String node) {
    return text(cluster.connect(node, "reader", options -> options).subscribe("t", 1).receive());
  }

  private static void assertRefused(String reason, ServerProcess node) {
    assertThat(node.awaitEnd(TIMEOUT)).as(node.output()).isEqualTo(1);
    assertThat(node.output()).contains(reason);
  }

  private static Properties level(String level) {
    return Properties.builder().addUser("relais-ack", level).build();
  }
}
