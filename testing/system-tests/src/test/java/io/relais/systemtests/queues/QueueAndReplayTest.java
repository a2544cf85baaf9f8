package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.queues.Numbers.expect;
import static io.relais.systemtests.queues.Numbers.publish;
import static io.relais.systemtests.queues.Numbers.subackReason;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Rule;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.server.store.StoreFiles;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests behaviour that applies to both `$queue` and `$replay`: access rules, crashes, exports and
/// clusters.
class QueueAndReplayTest {
  private static final String QUEUE = "queues.jobs.filter=jobs/#";
  private static final String JOBS = "$queue/jobs/jobs/#";
  private static final String STREAM = "streams.jobs.filter=jobs/#";

  @Test
  void rewriting_and_access_rules_apply_and_a_denied_message_stays_in_the_queue() {
    try (var node = EmbeddedRelais.start(QUEUE, STREAM);
        Api api = Api.ready(node)) {
      Clients clients = node.clients();
      api.put(
              "/api/v1/rewrite",
              json(
                  "[{'action': 'subscribe', 'sourceTopic': 'old/#', 'regex': 'old/(.*)', 'destination': 'jobs/$1'}]"))
          .is(204);
      api.put(
              "/api/v1/authorization/rules",
              json(
                  "[{'effect': 'deny', 'action': 'subscribe', 'filter': 'jobs/secret'}, {'effect': 'allow', 'filter': 'jobs/#'}]"))
          .is(204);
      MqttSocket publisher =
          clients.connected(MQTT_5).publish("jobs/secret", "0", 1).publish("jobs/open", "1", 1);

      assertThat(subackReason(publisher, "$queue/all/#", 1)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
      assertThat(subackReason(publisher, "$replay/0/jobs/secret", 1))
          .isEqualTo(ReasonCode.NOT_AUTHORIZED);
      assertThat(api.get("/api/v1/queues").get("items").size()).isOne();
      expect(clients.connected(MQTT_5).subscribe("$replay/0/old/#", 1), 1, 2);
      MqttSocket consumer = clients.connected(MQTT_5).subscribe("$queue/jobs/old/#", 1);
      expect(consumer, 1, 2);

      api.put("/api/v1/authorization/rules", "[]").is(204);
      expect(consumer, 0, 1);
    }
  }

  @Test
  void a_denied_message_neither_repeats_others_nor_stops_consumers_from_taking_turns() {
    try (var node = EmbeddedRelais.start(QUEUE);
        Api api = Api.ready(node)) {
      api.put(
              "/api/v1/authorization/rules",
              json(
                  "[{'effect': 'deny', 'action': 'subscribe', 'filter': 'jobs/secret'}, {'effect': 'allow', 'filter': '#'}]"))
          .is(204);
      Clients clients = node.clients();
      MqttSocket publisher = clients.connected(MQTT_5).publish("jobs/secret", "no", 1);
      publish(publisher, "jobs/a", 0, 500, 1);
      MqttSocket first =
          clients
              .connected(MQTT_5, c -> c.property(Property.RECEIVE_MAXIMUM, 5))
              .subscribe(JOBS, 1);

      // After each SUBSCRIBE, the broker reads the queue again, starting at the message that the
      // access rules deny. The messages after it must still arrive only once.
      for (int next = 0, subacks = 0; next < 500 || subacks < 500; ) {
        if (first.expectPacket() instanceof Packet.Publish message) {
          assertThat(MqttSocket.text(message)).isEqualTo(Integer.toString(next++));
          first.sendSubscribe(next, JOBS, 1).sendPuback(message.packetId());
        } else {
          subacks++;
        }
      }

      MqttSocket other = clients.connected(MQTT_5).subscribe(JOBS, 1);
      clients
          .connected(MQTT_5, c -> c.property(Property.MAXIMUM_PACKET_SIZE, 100L))
          .subscribe(JOBS, 1);
      publish(publisher, "jobs/" + "a".repeat(100), 0, 4, 1);
      for (MqttSocket consumer : List.of(first, other, first, other)) {
        consumer.receive();
      }
    }
  }

  @Test
  void the_suback_the_explain_endpoint_and_the_device_details_give_the_same_reason() {
    record Case(String filter, int qos, String reason) {}
    try (var node = EmbeddedRelais.start(QUEUE, STREAM);
        Api api = Api.ready(node)) {
      MqttSocket client = node.clients().connected(MQTT_5, c -> c.id("new"));

      for (Case testCase :
          List.of(
              new Case(JOBS, 0, "QoS 1 or 2"),
              new Case("$queue/jobs/#", 1, "subscribe to " + JOBS),
              new Case("$queue/jobs", 1, "expected $queue/<name>/<filter>"),
              new Case("$replay/10m/#", 0, "no stream"),
              new Case("$replay/soon/jobs/#", 0, "an age like 10m"))) {
        Packet.Suback suback =
            client.suback(Properties.NONE, MqttSocket.subscription(testCase.filter, testCase.qos));
        Api.Answer explained =
            api.post(
                "/api/v1/explain/subscribe",
                json("{'filter': '%s', 'qos': %d}".formatted(testCase.filter, testCase.qos)));

        assertThat(suback.properties().string(Property.REASON_STRING)).contains(testCase.reason);
        assertThat(explained.text("outcome")).isEqualTo("denied");
        assertThat(explained.get("steps").toString()).contains(testCase.reason);
        assertThat(api.get("/api/v1/devices/new").get("refusedMessage").toString())
            .contains("subscription-refused", testCase.filter, testCase.reason);
      }
      assertThat(api.get("/api/v1/queues").get("items").size()).isOne();
    }
  }

  @Test
  void a_tenant_and_an_older_queue_can_have_the_name_of_a_configured_queue() {
    try (var node = EmbeddedRelais.start();
        Api api = Api.ready(node)) {
      node.clients().connected(MQTT_5).subscribe("$queue/jobs/older", 1);
      api.send(
              "PATCH",
              "/api/v1/configuration",
              json("{'changes': {'queues.jobs': {'filter': 'jobs/#'}}}"))
          .is(200);
      api.put(
              "/api/v1/rewrite",
              json(
                  "[{'action': 'subscribe', 'sourceTopic': 'jobs/#', 'regex': '(.*)', 'destination': 'tenant/$1'}]"))
          .is(204);

      MqttSocket client =
          node.clients().connected(MQTT_5).subscribe("$queue/jobs/older", 1).subscribe(JOBS, 1);

      assertThat(subackReason(client, "$queue/jobs/newer", 1))
          .isEqualTo(ReasonCode.TOPIC_FILTER_INVALID);
      assertThat(api.get("/api/v1/queues").get("items").findValuesAsString("filter"))
          .containsExactlyInAnyOrder("older", "jobs/#", "tenant/jobs/#");
      assertThat(api.delete("/api/v1/queues/jobs").is(409).body()).contains("--filter");
    }
  }

  @Test
  void an_access_rule_that_could_never_match_is_refused() {
    assertThat(Rule.problemWithFilter("$replay/#")).contains("leave out");
    assertThat(Rule.problemWithFilter("$queue/jobs/#")).contains("leave out");
  }

  @Test
  @Tag("faults")
  void queue_and_replay_continue_after_a_kill_an_export_and_an_import(@TempDir Path folder)
      throws Exception {
    Path data = folder.resolve("data");
    try (var process = RelaisProcess.start("store=disk", "data=" + data, STREAM);
        var clients = new Clients(process)) {
      clients.connected(MQTT_5).subscribe("$queue/empty/none", 1);
      MqttSocket consumer = clients.connected(MQTT_5).subscribe("$queue/jobs/jobs/#", 1);
      MqttSocket reader = reader(clients).subscribe("$replay/1h/jobs/#", 1);
      MqttSocket publisher = clients.connected(MQTT_5);
      publish(publisher, "jobs/a", 0, 10, 1);
      expect(reader, 0, 10);
      // subscribing again must not restart `$replay` from its first message
      reader.subscribe("$replay/1h/jobs/#", 1).disconnect();
      publish(publisher, "jobs/a", 10, 20, 1);
      consumer.expectPublish();
      process.process().kill();
    }

    assertThat(StoreFiles.check(data).damages()).isEmpty();
    Path export = folder.resolve("export");
    try (var to = Files.newBufferedWriter(export)) {
      StoreFiles.export(data, to, "test");
    }
    Path copy = folder.resolve("copy");
    try (var lines = Files.newBufferedReader(export)) {
      StoreFiles.importLines(copy, lines, "export");
    }
    assertThat(StoreFiles.check(copy).damages()).isEmpty();

    for (Path directory : List.of(data, copy)) {
      try (var node = EmbeddedRelais.start("store=disk", "data=" + directory, STREAM)) {
        publish(node.clients().connected(MQTT_5), "jobs/a", 20, 21, 1);
        expect(reader(node.clients()), 10, 21);
        expect(node.clients().connected(MQTT_5).subscribe("$queue/jobs/jobs/#", 1), 0, 21);
      }
    }
  }

  private static MqttSocket reader(Clients clients) {
    return clients.connected(MQTT_3_1_1, c -> c.id("reader").persistent());
  }

  @Test
  void queue_and_replay_continue_on_another_node() {
    try (var cluster = new MemoryCluster(1, QUEUE, STREAM)) {
      MqttSocket publisher = cluster.node(0).clients().connected(MQTT_5);
      publish(publisher, "jobs/a", 0, 10, 2);
      MqttSocket consumer =
          cluster.node(1).clients().connected(MQTT_5).subscribe("$queue/jobs/jobs/#", 2);
      for (int i = 0; i < 10; i++) {
        consumer.expectPublish();
      }
      MqttSocket reader = reader(cluster.node(1).clients()).subscribe("$replay/1h/jobs/#", 1);
      expect(reader, 0, 10);

      consumer.cut();
      reader.disconnect();

      Clients elsewhere = cluster.node(2).clients();
      MqttSocket next =
          elsewhere.connected(MQTT_5, Connecting::persistent).subscribe("$queue/jobs/jobs/#", 1);
      expect(next, 0, 10);
      publish(publisher, "jobs/a", 10, 20, 1);
      expect(next, 10, 20);
      expect(reader(elsewhere), 10, 20);
    }
  }
}
