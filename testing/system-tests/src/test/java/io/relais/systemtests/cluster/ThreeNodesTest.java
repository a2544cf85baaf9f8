package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that three nodes with a shared log behave as one broker for durable state.
class ThreeNodesTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  private final MemoryLog log = new MemoryLog(Long.getLong("relais.seed", 1));
  private final MemoryBus bus = new MemoryBus(Set.copyOf(NAMES));
  private final List<EmbeddedRelais> nodes = new ArrayList<>();
  private final List<Clients> clients = new ArrayList<>();

  ThreeNodesTest() {
    for (String name : NAMES) {
      EmbeddedRelais node =
          EmbeddedRelais.start(
              bus.with(name, replica -> log.open(name, replica)), "node.id=" + name);
      nodes.add(node);
      clients.add(new Clients(node));
    }
  }

  @AfterEach
  void close() {
    clients.forEach(Clients::close);
    nodes.forEach(EmbeddedRelais::close);
  }

  private MqttSocket connected(int node) {
    return clients.get(node).connected(MQTT_5);
  }

  private MqttSocket persistent(int node, String id) {
    MqttSocket socket = clients.get(node).open(MQTT_5);
    socket.connect(id, Connecting::persistent);
    return socket;
  }

  @Test
  void a_session_moves_with_its_client_and_misses_nothing() {
    String topic = clients.getFirst().topic();
    String id = clients.getFirst().id();
    persistent(0, id).subscribe(topic, 2).disconnect();

    connected(1).publish(topic, "one", 1);
    connected(2).publish(topic, "two", 2);
    MqttSocket reconnected = persistent(1, id);

    assertThat(List.of(text(reconnected.receive()), text(reconnected.receive())))
        .containsExactly("one", "two");
  }

  @Test
  void a_message_reaches_subscribers_of_all_nodes() {
    String topic = clients.getFirst().topic();
    List<MqttSocket> subscribers = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      subscribers.add(connected(node).subscribe(topic, 1));
      subscribers.add(persistent(node, clients.get(node).id()).subscribe(topic, 1));
    }

    connected(1).publish(topic, "all", 1);

    for (MqttSocket subscriber : subscribers) {
      assertThat(text(subscriber.receive())).isEqualTo("all");
    }
  }

  @Test
  void a_message_reaches_another_node_even_if_it_is_not_stored() {
    String topic = clients.getFirst().topic();
    MqttSocket subscriber = connected(2).subscribe(topic, 2);

    connected(0).publish(topic, "one", 1).publish(topic, "two", 2);

    assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
        .containsExactly("one", "two");
  }

  @Test
  void messages_of_qos_0_stay_in_order_if_one_of_them_is_retained() {
    for (int round = 0; round < 20; round++) {
      String topic = clients.getFirst().topic();
      MqttSocket subscriber = connected(1).subscribe(topic, 0);

      connected(0)
          .sendTogether(
              new Packet.Publish(false, 0, true, topic, 0, Properties.NONE, new byte[] {'1'}),
              new Packet.Publish(false, 0, false, topic, 0, Properties.NONE, new byte[] {'2'}));

      assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
          .containsExactly("1", "2");
    }
  }

  @Test
  void only_clients_that_were_accepted_have_a_will() {
    EmbeddedRelais node = nodes.getFirst();
    String topic = clients.getFirst().topic();
    MqttSocket watcher = connected(1).subscribe(topic, 1);
    MqttSocket publisher = connected(0);
    long closedBefore = node.count(Counter.CONNECTIONS_CLOSED);
    long acceptedBefore = node.count(Counter.CONNECTIONS_ACCEPTED);
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String id = clients.getFirst().id();
      ids.add(id);
      MqttSocket socket = clients.getFirst().open(MQTT_5);
      socket.sendConnect(id, options -> options.will(topic, "will", 1, false));
      socket.close();
    }
    await().until(() -> node.count(Counter.CONNECTIONS_CLOSED) - closedBefore == ids.size());
    long accepted = node.count(Counter.CONNECTIONS_ACCEPTED) - acceptedBefore;
    // Reconnect with each client ID. The CONNACK proves that the earlier connection has released
    // its session, so any will precedes the `end` message.
    ids.forEach(id -> clients.getFirst().open(MQTT_5).connect(id));

    publisher.publish(topic, "end", 1);

    long wills = 0;
    while (text(watcher.receive()).equals("will")) {
      wills++;
    }
    assertThat(wills).isEqualTo(accepted);
  }

  @Test
  void after_suback_a_subscriber_gets_messages_published_on_any_node() {
    MqttSocket publisher = connected(0);
    for (int i = 0; i < 60; i++) {
      String topic = clients.getFirst().topic();
      int qos = i % 3;
      MqttSocket subscriber = connected(1 + i % 2).subscribe(topic + "/+", qos);

      publisher.publish(topic + "/1", "m" + i, qos).publish(topic + "/2", "n" + i, qos);

      assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
          .containsExactlyInAnyOrder("m" + i, "n" + i);
      subscriber.disconnect();
    }
  }

  @Test
  void a_shared_group_with_members_on_all_nodes_gets_each_message_once() {
    String topic = clients.getFirst().topic();
    List<MqttSocket> members = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      members.add(connected(node).subscribe("$share/g/" + topic, 1));
    }
    MqttSocket publisher = connected(0);
    MqttSocket elsewhere = connected(1);
    for (int i = 0; i < 60; i++) {
      publisher.publish(topic, "a" + i, i % 2);
      elsewhere.publish(topic, "b" + i, i % 3);
    }

    await().until(() -> sent() == 120);

    List<String> all = new ArrayList<>();
    for (MqttSocket member : members) {
      int before = all.size();
      member.sendPing();
      while (member.expectPacket() instanceof Packet.Publish message) {
        all.add(text(message));
      }
      assertThat(all.size() - before).as("the share of one member").isBetween(15, 75);
    }
    assertThat(all).doesNotHaveDuplicates().hasSize(120);
  }

  /// Returns the number of messages that all nodes have sent to subscribers.
  private long sent() {
    return nodes.stream().mapToLong(node -> node.count(Counter.PUBLISH_SENT)).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Tag("cluster")
  void a_shared_group_with_a_persistent_member_gets_each_message_once(int qos) {
    String topic = clients.getFirst().topic();
    List<MqttSocket> members =
        List.of(persistent(0, clients.getFirst().id()), connected(1), connected(2));
    members.forEach(member -> member.subscribe("$share/g/" + topic, qos));
    MqttSocket publisher = connected(0);
    MqttSocket elsewhere = connected(1);
    for (int i = 0; i < 60; i++) {
      publisher.publish(topic, "a" + i, qos);
      elsewhere.publish(topic, "b" + i, qos);
    }

    await().until(() -> sent() >= 120);

    List<String> all = new ArrayList<>();
    for (MqttSocket member : members) {
      int before = all.size();
      // The PUBACK for this message proves that n1 has applied all earlier log entries.
      connected(0).publish(topic + "/after", "", 1);
      all.addAll(received(member));
      assertThat(all.size() - before).as("the share of one member").isPositive();
    }
    assertThat(all).doesNotHaveDuplicates().hasSize(120);
  }

  /// Returns the payloads that a client of a shared subscription has been sent so far, without
  /// acknowledging them.
  private static List<String> received(MqttSocket member) {
    List<String> all = new ArrayList<>();
    member.sendPing();
    while (member.expectPacket() instanceof Packet.Publish message) {
      all.add(text(message));
    }
    return all;
  }

  @Test
  @Tag("cluster")
  void unacknowledged_messages_of_a_member_go_to_a_member_on_another_node() {
    String topic = clients.getFirst().topic();
    MqttSocket lazy = connected(1).subscribe("$share/g/" + topic, 1);
    persistent(0, clients.getFirst().id()).subscribe("$share/g/" + topic, 1).disconnect();
    for (int i = 0; i < 20; i++) {
      connected(0).publish(topic, "m" + i, 1);
    }
    await().until(() -> sent() >= 20);
    MqttSocket other = connected(2).subscribe("$share/g/" + topic, 1);

    log.kill("n2");

    assertThat(receive(other, 20)).doesNotHaveDuplicates();
    lazy.cut();
  }

  private static List<String> receive(MqttSocket member, int count) {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(text(member.receive()));
    }
    return all;
  }

  @Test
  void pending_group_messages_are_kept_when_the_persistent_member_on_another_node_leaves() {
    String topic = clients.getFirst().topic();
    String group = "$share/g/" + topic;
    String id = clients.getFirst().id();
    persistent(0, id).subscribe(group, 1).disconnect();
    MqttSocket slow = clients.get(1).open(MQTT_5);
    slow.connect(clients.get(1).id(), options -> options.property(Property.RECEIVE_MAXIMUM, 5));
    slow.subscribe(group, 1);
    MqttSocket publisher = connected(0);
    for (int i = 0; i < 40; i++) {
      publisher.publish(topic, "m" + i, 1);
    }

    // a clean start with the same ID ends the persistent session
    clients.getFirst().open(MQTT_5).connect(id);
    publisher.publish(topic, "last", 1);

    assertThat(receive(slow, 41)).contains("last").doesNotHaveDuplicates();
  }

  @Test
  void a_message_for_a_member_that_has_left_its_node_goes_to_a_member_on_another() {
    String topic = clients.getFirst().topic();
    MqttSocket stays = connected(0).subscribe("$share/g/" + topic, 2);
    MqttSocket leaves = connected(1).subscribe("$share/g/" + topic, 2);
    MqttSocket publisher = connected(0);
    log.cutOff("n2");
    for (int i = 0; i < 40; i++) {
      publisher.publish(topic, "m" + i, 1 + i % 2);
    }

    leaves.disconnect();
    log.heal("n2");

    assertThat(receive(stays, 40)).doesNotHaveDuplicates();
  }

  @Test
  @Tag("cluster")
  void a_message_for_a_member_on_a_dead_node_goes_to_a_member_on_another() {
    String topic = clients.getFirst().topic();
    MqttSocket lives = connected(0).subscribe("$share/g/" + topic, 1);
    connected(2).subscribe("$share/g/" + topic, 1);
    MqttSocket publisher = connected(0);
    for (int i = 0; i < 20; i++) {
      publisher.publish(topic, "before" + i, 1);
    }
    await().until(() -> sent() == 20);
    received(lives);

    log.kill("n3");
    for (int i = 0; i < 40; i++) {
      publisher.publish(topic, "m" + i, 1);
    }
    // in a real cluster, the link to a dead node breaks after a few seconds of silence
    bus.cut("n1", "n3");

    assertThat(receive(lives, 40)).doesNotHaveDuplicates().allMatch(text -> text.startsWith("m"));
  }

  @Test
  void a_node_that_was_not_reachable_learns_all_subscriptions() {
    String topic = clients.getFirst().topic();
    String gone = clients.getFirst().topic();
    MqttSocket before = connected(0).subscribe(gone, 0);
    bus.cut("n1", "n2");
    before.disconnect();
    MqttSocket subscriber = connected(0).subscribe(topic, 0);
    bus.open("n1", "n2");
    // Subscribe to another topic. Once n2 knows this subscription, it also knows all earlier
    // subscriptions on n1.
    connected(0).subscribe(clients.getFirst().topic(), 0);

    connected(1).publish(topic, "heard", 0);

    assertThat(text(subscriber.receive())).isEqualTo("heard");
  }

  @Test
  void connecting_to_another_node_closes_the_old_connection() {
    for (boolean persistent : new boolean[] {true, false}) {
      String id = clients.getFirst().id();
      UnaryOperator<Connecting> customizer =
          persistent ? Connecting::persistent : options -> options;
      MqttSocket before = clients.getFirst().open(MQTT_5);
      before.connect(id, customizer);

      clients.getLast().open(MQTT_5).connect(id, customizer);

      before.expectRefused(ReasonCode.SESSION_TAKEN_OVER);
    }
  }

  @Test
  void an_acknowledged_retained_message_is_available_on_every_node() {
    List<MqttSocket> all = List.of(connected(0), connected(1), connected(2));
    for (int i = 0; i < 30; i++) {
      String topic = clients.getFirst().topic();
      all.get(i % 3).publishRetained(topic, "kept", 1);

      MqttSocket subscriber = all.get((i + 1) % 3).subscribe(topic, 1);

      // Do not check the RETAIN flag. A node that lags behind sends the message as a live message,
      // once it has applied the log entry.
      assertThat(text(subscriber.receive())).isEqualTo("kept");
    }
  }
}
