package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Rule;
import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import io.relais.broker.access.Rules;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.storage.Command;
import io.relais.storage.StoreLimits;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A shared group gives each message to a member that may read it.
class ReadableMemberTest {
  private static final int JOBS = 12;

  @RegisterExtension static final EmbeddedRelais relais = EmbeddedRelais.start();

  @ParameterizedTest
  @CsvSource({
    "$share/g/, false, 0",
    "$share/g/, false, 1",
    "$share/g/, false, 2",
    "$share/g/, true, 0",
    "$share/g/, true, 1",
    "$share/g/, true, 2",
    "$queue/q/, true, 1"
  })
  void a_member_that_may_read_gets_all_messages_in_order(
      String prefix, boolean isPersistent, int qos) {
    String topic = "t" + UUID.randomUUID();
    deny(relais, topic, "a", "b");
    if (prefix.startsWith("$queue")) { // the denied members cannot create it
      member(relais, topic + "creator", false, 1).subscribe(prefix + topic + "/#", 1).disconnect();
    }
    for (String name : List.of("a", "b")) {
      member(relais, topic + name, isPersistent, 100).subscribe(prefix + topic + "/#", qos);
    }
    MqttSocket reader =
        member(relais, topic + "reader", false, 1).subscribe(prefix + topic + "/#", qos);

    publish(relais, topic, qos);

    assertThat(receive(reader)).isEqualTo(jobs());
  }

  @Test
  void a_message_waits_for_an_offline_member_and_is_dropped_if_no_member_may_read_it() {
    String topic = "t" + UUID.randomUUID();
    String group = "$share/g/" + topic + "/#";
    deny(relais, topic, "a");
    member(relais, topic + "reader", true, 100).subscribe(group, 1).disconnect();
    MqttSocket denied = member(relais, topic + "a", true, 100).subscribe(group, 1);
    publish(relais, topic, 1).publish(topic + "/open", "open", 1);
    assertThat(text(denied.receive())).isEqualTo("open");

    MqttSocket reader = member(relais, topic + "reader", true, 100);
    assertThat(receive(reader)).isEqualTo(jobs());

    long dropped = relais.count(Counter.DROPPED_NOT_AUTHORIZED);
    reader.unsubscribe(group);
    publish(relais, topic, 1);
    await().until(() -> relais.count(Counter.DROPPED_NOT_AUTHORIZED) == dropped + JOBS);
  }

  @ParameterizedTest
  @CsvSource({"$share/g/, 1", "$queue/q/, 2"})
  void a_persistent_member_that_loses_access_returns_the_message_in_its_queue(
      String prefix, int qos) {
    String topic = "t" + UUID.randomUUID();
    String group = prefix + topic + "/#";
    deny(relais, topic);
    MqttSocket first = member(relais, topic + "a", true, 1);
    first.subscribe(group, qos).subscribe("status/" + topic, 1);
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    IntStream.range(0, 2).forEach(_ -> publisher.publish("status/" + topic, "", 1));
    publish(relais, topic, qos);
    // The group's turn comes with the first acknowledgement, and puts a job behind the second
    // status message.
    first.receive();
    Packet.Publish status = first.expectPublish();
    try (Api api = Api.ready(relais)) {
      await().until(() -> hasQueuedMessage(api, topic + "a"));
    }

    MqttSocket reader = member(relais, topic + "reader", false, 1).subscribe(group, qos);
    deny(relais, topic, "a");
    first.sendPing().expect(Packet.Pingresp.class);
    first.sendPuback(status.packetId());

    assertThat(receive(reader)).containsExactlyInAnyOrderElementsOf(jobs());
  }

  @Test
  @Tag("cluster")
  void a_message_finds_the_only_node_whose_member_may_read_it() {
    try (var cluster = new MemoryCluster(1)) {
      for (boolean isPersistent : List.of(false, true)) {
        for (int qos = 0; qos <= 2; qos++) {
          String topic = "jobs" + isPersistent + qos;
          String group = "$share/g/" + topic + "/#";
          IntStream.range(0, 3).forEach(node -> deny(cluster.node(node), topic, "a", "b"));
          member(cluster.node(0), topic + "a", isPersistent, 100).subscribe(group, qos);
          member(cluster.node(1), topic + "b", isPersistent, 100).subscribe(group, qos);
          MqttSocket reader =
              member(cluster.node(2), topic + "reader", false, 1).subscribe(group, qos);

          for (int node = 0; node < 3; node++) {
            publish(cluster.node(node), topic, qos);
            assertThat(receive(reader)).containsExactlyInAnyOrderElementsOf(jobs());
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("cluster")
  void a_message_that_no_node_can_deliver_is_dropped_once(boolean isPersistent) {
    try (var cluster = new MemoryCluster(1)) {
      List<EmbeddedRelais> nodes = IntStream.range(0, 3).mapToObj(cluster::node).toList();
      for (int i = 0; i < 3; i++) {
        deny(nodes.get(i), "t", "0", "1", "2");
        member(nodes.get(i), "t" + i, isPersistent, 100).subscribe("$share/g/t/#", 1);
      }

      publish(nodes.getFirst(), "t", 1);

      await()
          .until(
              () ->
                  nodes.stream().mapToLong(node -> node.count(Counter.DROPPED_NOT_AUTHORIZED)).sum()
                      == JOBS);
    }
  }

  @Test
  @Tag("cluster")
  void a_message_that_passes_the_queue_reaches_a_clean_member_on_another_node_once() {
    try (var cluster = new MemoryCluster(1)) {
      IntStream.range(0, 3).forEach(node -> deny(cluster.node(node), "t", "a"));
      member(cluster.node(0), "ta", true, 100).subscribe("$share/g/t/#", 1).disconnect();
      MqttSocket reader = member(cluster.node(2), "reader", false, 1).subscribe("$share/g/t/#", 1);
      // With this limit, no queue is short enough for a message that its members may not read.
      var limits = new StoreLimits(1, 1 << 20, true, 5, 5, 1 << 30, 5, 1 << 20);
      var _ = cluster.node(0).administration().submit(new Command.SetLimits(limits)).join();

      for (int node = 0; node < 3; node++) {
        publish(cluster.node(node), "t", 1);

        assertThat(receive(reader)).isEqualTo(jobs());
      }
      reader.expectSilence();
    }
  }

  /// Denies `TOPIC/secret` to the clients whose IDs are the topic followed by one of the names.
  private static void deny(EmbeddedRelais node, String topic, String... names) {
    Stream<Rule> denials =
        Stream.of(names)
            .map(
                name ->
                    new Rule(
                        Effect.DENY,
                        Action.SUBSCRIBE,
                        topic + "/secret",
                        null,
                        topic + name,
                        null,
                        null,
                        null,
                        2,
                        null));
    Stream<Rule> rest = Stream.of(Rule.of(Effect.ALLOW, Action.ALL, "#"));
    node.administration().access().setPolicy(new Rules(Stream.concat(denials, rest).toList()));
  }

  private static MqttSocket member(
      EmbeddedRelais node, String clientId, boolean isPersistent, int window) {
    return node.clients()
        .connected(
            MQTT_5,
            options ->
                (isPersistent ? options.persistent() : options)
                    .id(clientId)
                    .property(Property.RECEIVE_MAXIMUM, window));
  }

  private static boolean hasQueuedMessage(Api api, String clientId) {
    return api.get("/api/v1/clients/" + clientId).is(200).get("queuedMessages").asInt() > 0;
  }

  private static MqttSocket publish(EmbeddedRelais node, String topic, int qos) {
    MqttSocket publisher = node.clients().connected(MQTT_5);
    jobs().forEach(job -> publisher.publish(topic + "/secret", job, qos));
    return publisher;
  }

  private static List<String> receive(MqttSocket member) {
    return Stream.generate(() -> text(member.receive())).limit(JOBS).toList();
  }

  private static List<String> jobs() {
    return IntStream.range(0, JOBS).mapToObj(String::valueOf).toList();
  }
}
