package io.relais.systemtests.durability;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.plugins.kafka.Kafka;
import io.relais.plugins.kafka.KafkaKeys;
import io.relais.plugins.kafka.KafkaLog;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.systemtests.durability.ClusterChaos.Event;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the fault injection rounds of [ClusterChaosTest] on a cluster whose replicated log is in
/// Kafka, RabbitMQ or Redis. The first round kills the log server under load. With Redis, a second
/// round cuts the power of the nodes. Other node faults are covered by `SimulationTest`, and also
/// by this test if `relais.chaos.rounds` is set.
@Tag("faults")
class ExternalLogChaosTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Event[] NODE_FAULTS = {
    Event.KILL_LEADER, Event.CUT_POWER_OF_ALL, Event.GIVE_UP, Event.KILL_TWO, Event.CUT_OFF
  };

  @TempDir private Path home;
  private String name = ""; // the name of the current cluster's log

  @Test
  @Tag("release")
  void kafka_loses_nothing_when_the_leader_of_the_topic_dies() throws Exception {
    String controller = "controller.quorum.voters=1@127.0.0.1:";
    try (var first = RealServer.kafka(folder("k1"));
        var second = broker(2, controller + (first.port() + 100));
        var third = broker(3, controller + (first.port() + 100));
        var admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + first.port()))) {
      List<RealServer> brokers = List.of(first, second, third);
      String url =
          "%s,127.0.0.1:%d,127.0.0.1:%d".formatted(first.url(), second.port(), third.port());

      rounds(
          List.of("cluster.log.type=kafka", "cluster.log.url=" + url),
          "topic",
          () -> {
            await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> partition(admin).isr().size() == 3);
            restart(brokers.get(partition(admin).leader().id() - 1));
          });

      a_topic_with_unsafe_settings_is_not_used(admin, url);
      a_topic_with_one_replica_does_not_count_as_replicated(admin, url);
    }
  }

  private static void a_topic_with_one_replica_does_not_count_as_replicated(Admin admin, String url)
      throws Exception {
    admin.createTopics(List.of(new NewTopic("single", 1, (short) 1))).all().get();
    var access = new ConnectionKeys(url, null, null, null, null, null, null, false, TIMEOUT);
    var log =
        new KafkaLog(
            new Kafka(access, new KafkaKeys(Kafka.Sasl.PLAIN, null, null, null, null)),
            "single",
            3);

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> log.connect(0).close())
                    .hasMessageContaining("has only one replica"));
  }

  /// Called by another Kafka test instead of running on its own, because three Kafka brokers take a
  /// long time to start.
  private void a_topic_with_unsafe_settings_is_not_used(Admin admin, String url) throws Exception {
    admin.createTopics(List.of(new NewTopic("usual", 1, (short) 3))).all().get();
    String advice =
        "flush.messages=1,max.message.bytes=16777216,min.insync.replicas=2,retention.ms=-1";

    try (var node =
            RelaisProcess.launch(
                Map.of(),
                "node.id=n1",
                "cluster.members=n1=127.0.0.1:" + ServerProcess.freePort(),
                "store=disk",
                "data=" + home.resolve("alone"),
                "cluster.log.type=kafka",
                "cluster.log.url=" + url,
                "cluster.log.topic=usual");
        var clients = new Clients(node)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(node.output()).contains("--add-config " + advice));
      List<AlterConfigOp> changes =
          Stream.of(advice.split(",", -1))
              .map(setting -> setting.split("=", -1))
              .map(
                  parts ->
                      new AlterConfigOp(
                          new ConfigEntry(parts[0], parts[1]), AlterConfigOp.OpType.SET))
              .toList();
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "usual"), changes))
          .all()
          .get();
      node.process().awaitReady();

      MqttSocket client = clients.connected(MQTT_5).timeout(TIMEOUT);
      client.send(new Packet.Publish(false, 1, true, "t", 1, level("?"), new byte[1]));
      assertThat(client.expect(Packet.Puback.class).properties()).isEqualTo(level("replicated"));
    }
  }

  private static Properties level(String level) {
    return Properties.builder().addUser("relais-ack", level).build();
  }

  private RealServer broker(int id, String controller) throws IOException {
    return RealServer.kafka(
        folder("k" + id),
        "process.roles=broker",
        "node.id=" + id,
        controller,
        "listeners=PLAINTEXT://127.0.0.1:{port}");
  }

  private TopicPartitionInfo partition(Admin admin) {
    var topics = admin.describeTopics(List.of(name)).allTopicNames().toCompletionStage();
    return Objects.requireNonNull(topics.toCompletableFuture().join().get(name))
        .partitions()
        .getFirst();
  }

  @Test
  @Tag("release")
  void rabbitmq_loses_nothing_when_it_is_killed() throws Exception {
    try (var server = RealServer.rabbitMq(folder("server"))) {
      rounds(
          List.of("cluster.log.type=rabbitmq", "cluster.log.url=" + server.url()),
          "queue",
          () -> restart(server));
    }
  }

  @Test
  @Tag("release")
  void redis_that_syncs_each_write_loses_nothing_when_it_is_killed_or_nodes_fail()
      throws Exception {
    try (var server = RealServer.redis(folder("server"))) {
      rounds(
          List.of(
              "cluster.log.type=redis",
              "cluster.log.url=" + server.url(),
              "cluster.log.replicas=0"),
          "stream",
          () -> restart(server),
          Event.CUT_POWER_OF_ALL);
    }
  }

  /// @param key the setting below `cluster.log` that holds the name of the log. Each new cluster
  ///   gets a new name, because it needs a new log
  private void rounds(List<String> settings, String key, Runnable restartLog, Event... faults)
      throws IOException {
    List<Event> events = new ArrayList<>(List.of(Event.KILL_LOG));
    events.addAll(List.of(faults));
    ClusterChaosTest.rounds(
        seed -> {
          name = "log-" + seed;
          List<String> all = new ArrayList<>(settings);
          all.add("cluster.log.%s=%s".formatted(key, name));
          return new ProcessNodes(folder(name), all, restartLog);
        },
        TIMEOUT,
        events,
        List.of(NODE_FAULTS));
  }

  private static void restart(RealServer server) {
    server.kill();
    server.startAgain();
  }

  private Path folder(String folder) throws IOException {
    return Files.createDirectory(home.resolve(folder));
  }
}
