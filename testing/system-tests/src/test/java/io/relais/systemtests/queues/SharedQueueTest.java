package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the queue of a shared subscription group that has a persistent member, one scenario at a
/// time.
class SharedQueueTest {
  private static final UnaryOperator<Connecting> PERSISTENT = Connecting::persistent;

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final String topic = clients.topic();
  private String group = "$share/g/" + topic;

  /// Subscribes a client with a persistent session to the shared subscription and disconnects it,
  /// so that the broker keeps a queue for the subscription. Returns the client ID.
  private String addOfflineMember() {
    String id = clients.id();
    MqttSocket member = clients.open(MQTT_5);
    member.connect(id, PERSISTENT);
    member.subscribe(group, 2).disconnect();
    return id;
  }

  private MqttSocket reconnect(String id) {
    MqttSocket member = clients.open(MQTT_5);
    member.connect(id, PERSISTENT);
    return member;
  }

  /// Connects a client with the given Receive Maximum, and subscribes it to the shared
  /// subscription.
  private MqttSocket member(boolean persistent, int receiveMaximum, int qos) {
    MqttSocket member = clients.open(MQTT_5);
    member.connect(
        clients.id(),
        options -> {
          Connecting with = options.property(Property.RECEIVE_MAXIMUM, receiveMaximum);
          return persistent ? with.persistent() : with;
        });
    return member.subscribe(group, qos);
  }

  private void publish(int from, int to, int qos) {
    publish(from, to, qos, Properties.NONE);
  }

  private void publish(int from, int to, int qos, Properties properties) {
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int i = from; i < to; i++) {
      publisher.publish(topic, "" + i, qos, false, properties);
    }
    publisher.disconnect();
  }

  private static List<String> numbers(int from, int to) {
    List<String> numbers = new ArrayList<>();
    for (int i = from; i < to; i++) {
      numbers.add("" + i);
    }
    return numbers;
  }

  private static List<String> receive(MqttSocket member, int count) {
    List<String> got = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      got.add(text(member.receive()));
    }
    return got;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void messages_queued_for_an_offline_group_go_to_the_first_member_that_connects(int qos) {
    addOfflineMember();

    publish(0, 600, 2);

    MqttSocket newcomer = member(false, 20, qos);
    assertThat(receive(newcomer, 600)).isEqualTo(numbers(0, 600));
    newcomer.expectSilence();
  }

  @Test
  void a_persistent_member_with_qos_0_also_receives_queued_messages() {
    addOfflineMember();
    publish(0, 600, 1);

    MqttSocket newcomer = member(true, 20, 0);

    assertThat(receive(newcomer, 600)).isEqualTo(numbers(0, 600));
  }

  @Test
  void the_whole_queue_is_delivered_when_pages_are_limited_by_bytes() {
    String id = addOfflineMember();
    MqttSocket publisher = clients.connected(MQTT_5);
    String padding = " ".repeat(5_000);
    for (int i = 0; i < 700; i++) {
      publisher.publish(topic, i + padding, 1);
    }

    MqttSocket reconnected = reconnect(id);

    for (int i = 0; i < 700; i++) {
      assertThat(text(reconnected.receive()).strip()).isEqualTo("" + i);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unacknowledged_messages_of_a_cut_member_go_to_another_member_in_order(boolean persistent) {
    MqttSocket lazy = member(persistent, 5, 1);
    String id = addOfflineMember();
    publish(0, 20, 1);
    for (int i = 0; i < 5; i++) {
      assertThat(text(lazy.expectPublish())).isEqualTo("" + i);
    }

    lazy.cut();
    MqttSocket reconnected = reconnect(id);

    List<String> got = receive(reconnected, 20);
    assertThat(got).containsExactlyInAnyOrderElementsOf(numbers(0, 20));
    assertThat(got.stream().filter(payload -> Integer.parseInt(payload) < 5))
        .isEqualTo(numbers(0, 5));
    publish(20, 21, 1);
    assertThat(text(reconnected.receive())).isEqualTo("20");
  }

  @Test
  void repeatedly_requeued_messages_are_neither_lost_nor_duplicated() {
    addOfflineMember();
    publish(0, 10, 1);
    for (int round = 0; round < 5; round++) {
      boolean persistent = round % 2 == 0;
      MqttSocket lazy = member(persistent, 10, 1);
      for (int i = 0; i < 10; i++) {
        assertThat(text(lazy.expectPublish())).isEqualTo("" + i);
      }
      if (persistent) {
        lazy.unsubscribe(group);
      }
      lazy.cut();
    }

    MqttSocket last = member(false, 3, 1);

    assertThat(receive(last, 10)).isEqualTo(numbers(0, 10));
    last.expectSilence();
  }

  @Test
  void unacknowledged_messages_go_to_another_member_after_a_takeover_with_clean_start() {
    String id = clients.id();
    MqttSocket lazy = clients.open(MQTT_5);
    lazy.connect(id, PERSISTENT);
    lazy.subscribe(group, 1);
    String other = addOfflineMember();
    publish(0, 5, 1);
    // The messages may arrive out of order. If the broker has not yet processed the disconnect of
    // the subscriber `other`, it may first send some of them to that subscriber.
    List<String> unacknowledged = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      unacknowledged.add(text(lazy.expectPublish()));
    }

    clients.open(MQTT_5).connect(id);

    assertThat(unacknowledged).containsExactlyInAnyOrderElementsOf(numbers(0, 5));
    assertThat(receive(reconnect(other), 5)).isEqualTo(unacknowledged);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"round-robin", "random", "sticky", "hash-client", "hash-topic", "least-in-flight"})
  void a_member_that_acknowledges_nothing_does_not_stop_the_others(String policy) {
    relais.restart("mqtt.shared-subscription-policy=" + policy);
    group = "$share/g/" + topic + "/#";
    MqttSocket lazy = member(true, 5, 1);
    MqttSocket other = member(false, 5, 1);
    List<MqttSocket> publishers = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      publishers.add(clients.connected(MQTT_5));
    }

    for (int i = 0; i < 320; i++) {
      publishers.get(i % 16).publish(topic + "/" + i % 64, "" + i, 1);
    }

    // The hash policies assign each message to a fixed subscriber. Messages for `lazy`, which never
    // acknowledges, wait in the queue. So `other` gets fewer messages until `lazy` disconnects.
    List<String> got = receive(other, policy.startsWith("hash") ? 40 : 315);
    lazy.cut();
    got.addAll(receive(other, 320 - got.size()));
    assertThat(got).containsExactlyInAnyOrderElementsOf(numbers(0, 320));
    other.expectSilence();
  }

  @Test
  void the_oldest_message_is_dropped_when_the_group_queue_is_full() {
    relais.restart("limits.queue-messages=5", "limits.queue-full=drop-oldest");
    String id = addOfflineMember();

    publish(0, 8, 1);

    assertThat(receive(reconnect(id), 5)).isEqualTo(numbers(3, 8));
  }

  @Test
  void a_full_group_queue_rejects_messages_if_configured_to() {
    relais.restart("limits.queue-messages=5", "limits.queue-full=reject");
    String id = addOfflineMember();
    publish(0, 5, 1);
    MqttSocket publisher = clients.connected(MQTT_5);

    publisher.sendPublish(topic, "5", 1, 77);

    assertThat(publisher.expect(Packet.Puback.class).reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    MqttSocket reconnected = reconnect(id);
    assertThat(receive(reconnected, 5)).isEqualTo(numbers(0, 5));
    reconnected.expectSilence();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void messages_that_expired_in_the_group_queue_are_not_delivered(int qos) {
    addOfflineMember();
    publish(0, 300, 2, Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 1L).build());
    clients.connected(MQTT_5).expectNothingFor(Duration.ofMillis(1_200));
    publish(300, 301, 2);

    MqttSocket consumer = member(false, 10, qos);

    assertThat(text(consumer.receive())).isEqualTo("300");
    consumer.expectSilence();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_member_gets_the_retain_flag_and_subscription_identifier_as_requested(boolean persistent) {
    addOfflineMember();
    MqttSocket publisher = clients.connected(MQTT_5);
    publisher.publishRetained(topic, "x", 1);
    MqttSocket member =
        persistent ? clients.connected(MQTT_5, PERSISTENT) : clients.connected(MQTT_5);

    member.subscribe(
        Properties.builder().add(Property.SUBSCRIPTION_IDENTIFIER, 9).build(),
        new Packet.Subscription(group, 1, false, true, 0));

    Packet.Publish got = member.receive();
    assertThat(got.retain()).isTrue();
    assertThat(got.properties().intValue(Property.SUBSCRIPTION_IDENTIFIER, 0)).isEqualTo(9);
    member.subscribe(Properties.NONE, subscription(group, 1));
    publisher.publishRetained(topic, "y", 1);
    got = member.receive();
    assertThat(got.retain()).isFalse();
    assertThat(got.properties().intValue(Property.SUBSCRIPTION_IDENTIFIER, 0)).isZero();
  }

  @Test
  void queued_messages_go_to_the_other_members_when_the_last_persistent_member_leaves() {
    MqttSocket persistent = member(true, 1, 1);
    MqttSocket other = member(false, 1, 1);
    publish(0, 10, 1);
    String first = text(persistent.expectPublish());
    Packet.Publish second = other.expectPublish();

    persistent.unsubscribe(group);

    List<String> got = new ArrayList<>(List.of(first, text(second)));
    other.sendPuback(second.packetId());
    got.addAll(receive(other, 8));
    assertThat(got).containsExactlyInAnyOrderElementsOf(numbers(0, 10));
    publish(10, 20, 1);
    assertThat(receive(other, 10)).isEqualTo(numbers(10, 20));
  }

  @Test
  void queued_messages_are_dropped_when_the_last_member_leaves() {
    MqttSocket persistent = member(true, 1, 1);
    publish(0, 10, 1);
    persistent.expectPublish();

    persistent.unsubscribe(group);
    persistent.disconnect();

    MqttSocket late = member(false, 10, 1);
    publish(10, 11, 1);
    assertThat(text(late.receive())).isEqualTo("10");
  }

  @Test
  void a_qos_2_message_stays_with_its_member_and_is_redelivered_only_to_that_member() {
    String id = clients.id();
    MqttSocket chosen = clients.open(MQTT_5);
    chosen.connect(id, PERSISTENT);
    chosen.subscribe(group, 2);
    publish(0, 3, 2);
    for (int i = 0; i < 3; i++) {
      chosen.expectPublish();
    }
    MqttSocket other = member(true, 10, 2);

    long left = relais.count(Counter.SESSIONS_CLOSED);
    chosen.cut();
    Awaitility.await().until(() -> relais.count(Counter.SESSIONS_CLOSED) > left);

    publish(3, 4, 2);
    assertThat(text(other.receive())).isEqualTo("3");
    MqttSocket reconnected = reconnect(id);
    for (int i = 0; i < 3; i++) {
      Packet.Publish again = reconnected.receive();
      assertThat(text(again)).isEqualTo("" + i);
      assertThat(again.dup()).isTrue();
    }
    reconnected.expectSilence();
    other.expectSilence();
  }
}
