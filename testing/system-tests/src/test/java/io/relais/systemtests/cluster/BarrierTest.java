package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that what a client has done on one node is in effect for the next client on another node.
class BarrierTest {
  private static final int TRIES = 10_000;
  private static final int CONCURRENT_PAIRS = 40;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final long seed = Long.getLong("relais.seed", 1);
  private final MemoryCluster cluster = new MemoryCluster(seed);

  @AfterEach
  void close() {
    cluster.close();
  }

  private MqttSocket connected(int node) {
    return connected(node, options -> options);
  }

  private MqttSocket connected(int node, UnaryOperator<Connecting> customizer) {
    MqttSocket socket = open(node);
    socket.connect(cluster.node(node).clients().id(), customizer);
    return socket;
  }

  private MqttSocket open(int node) {
    return cluster.node(node).clients().open(MQTT_5).timeout(TIMEOUT);
  }

  @Test
  @Tag("release")
  void a_subscriber_misses_nothing_while_links_break_and_nodes_lag() throws Exception {
    System.out.println("seed " + seed);
    List<CompletableFuture<Void>> pairs = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CONCURRENT_PAIRS; i++) {
        var random = new Random(seed + i);
        MqttSocket subscriber = i % 2 == 0 ? connected(i) : connected(i, Connecting::persistent);
        MqttSocket publisher = connected(i + 1 + random.nextInt(2));
        String prefix = "pair" + i + "/";
        pairs.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int n = 0; n < TRIES / CONCURRENT_PAIRS; n++) {
                    subscribeAndPublish(subscriber, publisher, prefix + n, random);
                  }
                },
                threads));
      }
      var random = new Random(seed);
      while (!pairs.stream().allMatch(CompletableFuture::isDone)) {
        disturb(random);
      }
    }

    pairs.forEach(CompletableFuture::join);
  }

  private static void subscribeAndPublish(
      MqttSocket subscriber, MqttSocket publisher, String topic, Random random) {
    Set<String> expected = new HashSet<>(Set.of(topic + "/new"));
    if (random.nextInt(4) == 0) {
      expected.add(topic + "/retained");
      publisher.publishRetained(topic + "/retained", "x", 1);
    }
    subscriber.subscribe(topic + "/+", 1);
    publisher.publish(topic + "/new", "x", 1 + random.nextInt(2));
    while (!expected.isEmpty()) {
      expected.remove(subscriber.receive().topic());
    }
  }

  /// Injects a random fault and then heals it. Most faults are short, but some last longer than any
  /// node waits for another.
  private void disturb(Random random) throws InterruptedException {
    int first = random.nextInt(3);
    String node = MemoryCluster.NAMES.get(first);
    String other = MemoryCluster.NAMES.get((first + 1) % 3);
    if (random.nextInt(3) > 0) {
      cluster.bus.cut(node, other);
    }
    if (random.nextInt(3) == 0) {
      cluster.log.lag(node);
    }
    TimeUnit.MILLISECONDS.sleep(random.nextInt(30) == 0 ? 1_300 : random.nextInt(30));
    cluster.bus.open(node, other);
    cluster.log.heal(node);
    TimeUnit.MILLISECONDS.sleep(random.nextInt(150));
  }

  @Test
  void messages_for_transient_subscribers_on_the_same_node_do_not_go_through_the_log() {
    MqttSocket subscriber = connected(0).subscribe("near", 1);
    MqttSocket publisher = connected(0);

    // Retry, because a message bypasses the replicated log only while all other nodes have recently
    // confirmed that this node knows their subscriptions (see `Barrier`). A confirmation can be
    // missing briefly after a start, or on a very busy machine.
    await()
        .until(
            () -> {
              String payload = UUID.randomUUID().toString();
              publisher.publish("near", payload, 1);
              assertThat(text(subscriber.receive())).isEqualTo(payload);
              return !cluster.log.contains(payload);
            });
  }

  @Test
  void an_unchanged_subscription_is_renewed_without_the_log_unless_a_retained_message_matches() {
    MqttSocket device = connected(0, Connecting::persistent).subscribe("a", 1).subscribe("b", 1);
    MqttSocket publisher = connected(1);
    var state = cluster.node(0).administration().store();

    // Retry, because a SUBSCRIBE bypasses the replicated log only while all other nodes have
    // recently confirmed that this node knows their subscriptions (see `Barrier`). A confirmation
    // can be missing briefly after a start, or on a very busy machine.
    await()
        .until(
            () -> {
              long before = requireNonNull(state.cluster()).committed();
              device.subscribe("a", 1);
              return requireNonNull(state.cluster()).committed() == before;
            });

    publisher.publishRetained("a", "kept", 1);
    assertThat(device.receive().retain()).isFalse();
    assertThat(device.subscribe("a", 1).receive().retain()).isTrue();
    device.subscribe("b", 2);
    publisher.publish("b", "changed", 2);
    assertThat(device.receive().qos()).isEqualTo(2);
  }

  @Test
  void a_node_that_lags_keeps_messages_for_a_session_that_it_does_not_know_yet() {
    MqttSocket publisher = connected(0);
    cluster.log.lag("n1");
    MqttSocket subscriber = open(1);
    subscriber.connect("away", Connecting::persistent);
    subscriber.subscribe("t", 1).disconnect();
    // A node sends SUBACK only after syncing with the other nodes, so after this unrelated
    // subscription, n1 knows that the client has disconnected.
    connected(1).subscribe("other", 0);

    publisher.sendPublish("t", "kept", 1, 1).expectSilence();
    cluster.log.heal("n1");
    publisher.expectAck(PacketType.PUBACK, 1);

    MqttSocket reconnected = open(2);
    reconnected.connect("away", Connecting::persistent);
    assertThat(text(reconnected.receive())).isEqualTo("kept");
  }

  @Test
  void a_node_that_is_cut_off_sends_no_retained_message_that_has_been_replaced() {
    MqttSocket reader = connected(0);
    reader.publishRetained("state", "old", 1);
    cluster.bus.cutOff("n1");
    cluster.log.lag("n1");
    connected(1).publishRetained("state", "new", 1);

    reader.send(new Packet.Subscribe(1, Properties.NONE, List.of(subscription("state", 0))));
    await().until(() -> cluster.node(0).administration().store().silentMillis() > 0);
    cluster.log.heal("n1");

    expectSubackAnd("new", reader);
  }

  /// Accepts the SUBACK and the message in either order, because the message may arrive as a live
  /// message instead of a retained one.
  private static void expectSubackAnd(String payload, MqttSocket reader) {
    List<Packet> packets = List.of(reader.expect(Packet.class), reader.expect(Packet.class));
    assertThat(packets)
        .filteredOn(Packet.Publish.class::isInstance)
        .extracting(packet -> text((Packet.Publish) packet))
        .containsExactly(payload);
  }

  @Test
  void a_node_that_lags_keeps_messages_for_a_queue_that_it_does_not_know_yet() {
    MqttSocket publisher = connected(0);
    cluster.log.lag("n1");
    connected(1).subscribe("$queue/q/t", 1).disconnect();
    // A node sends SUBACK only after syncing with the other nodes, so after this unrelated
    // subscription, n1 knows that the client has disconnected.
    connected(1).subscribe("other", 0);

    publisher.sendPublish("t", "kept", 1, 1).expectSilence();
    cluster.log.heal("n1");
    publisher.expectAck(PacketType.PUBACK, 1);

    assertThat(text(connected(2).subscribe("$queue/q/t", 1).receive())).isEqualTo("kept");
  }

  @Test
  void messages_of_qos_0_that_a_broken_link_loses_are_counted() {
    connected(1).subscribe("t", 0);
    MqttSocket publisher = connected(0);

    cluster.bus.cut("n1", "n2");
    publisher.publish("t", "one", 0).publish("t", "two", 0);

    await().until(() -> cluster.node(0).count(Counter.DROPPED_NODE_BEHIND) == 2);
  }

  @Test
  void a_group_unknown_to_the_publishing_node_gets_a_qos_2_message_once() {
    cluster.bus.cutOff("n1");
    MqttSocket first = connected(1).subscribe("$share/g/t", 2);
    MqttSocket second = connected(2).subscribe("$share/g/t", 2);

    MqttSocket publisher = connected(0).publish("t", "once", 2);

    assertThat(text(first.receive())).isEqualTo("once");
    second.expectNothingFrom(publisher);
  }

  @Test
  void a_retained_message_of_qos_0_does_not_overtake_the_one_that_it_replaces() {
    MqttSocket subscriber = connected(1).subscribe("state", 0);
    MqttSocket device = connected(0);

    // Repeat many times, because the race depends on how fast each node applies the log.
    for (int round = 0; round < 100; round++) {
      device.publishRetained("state", "offline", 1).publishRetained("state", "online", 0);

      assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
          .containsExactly("offline", "online");
    }
  }

  @Test
  void a_persistent_session_gets_a_retained_message_of_qos_0_once_on_each_node() {
    List<MqttSocket> subscribers =
        List.of(connected(0, Connecting::persistent), connected(1, Connecting::persistent));
    var withoutRetained = new Packet.Subscription("t", 1, false, false, 2);
    subscribers.forEach(subscriber -> subscriber.subscribe(Properties.NONE, withoutRetained));

    MqttSocket publisher = connected(0).publishRetained("t", "once", 0);

    for (MqttSocket subscriber : subscribers) {
      assertThat(text(subscriber.receive())).isEqualTo("once");
      subscriber.expectNothingFrom(publisher);
    }
  }

  @Test
  void retained_messages_from_different_nodes_arrive_in_the_order_in_which_they_are_stored() {
    MqttSocket subscriber = connected(1).subscribe("state", 1);
    MqttSocket near = connected(1);
    cluster.log.lag("n2");

    connected(0).publishRetained("state", "old", 1);
    near.publishRetained("state", "new", 0).expectSilence();
    cluster.log.heal("n2");

    assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
        .containsExactly("old", "new");
  }

  @Test
  void a_subscriber_on_a_node_that_lags_ends_with_the_newest_retained_message() {
    MqttSocket subscriber = connected(1);
    cluster.log.lag("n2");
    connected(0).publishRetained("state", "new", 0).publishRetained("other", "x", 1);

    subscriber.send(new Packet.Subscribe(1, Properties.NONE, List.of(subscription("state", 0))));
    await().until(() -> cluster.node(1).administration().store().silentMillis() > 0);
    cluster.log.heal("n2");

    expectSubackAnd("new", subscriber);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void messages_stay_in_order_while_they_change_between_the_log_and_the_direct_path(int qos) {
    int count = 1_000;
    List<MqttSocket> subscribers = List.of(connected(0), connected(0), connected(qos == 0 ? 1 : 0));
    subscribers.forEach(subscriber -> subscriber.subscribe("t", 0));
    MqttSocket publisher = connected(0);

    for (int i = 0; i < count; i++) {
      publisher.send(
          new Packet.Publish(
              false,
              qos,
              i % 300 == 10,
              "t",
              qos * (i + 1),
              Properties.NONE,
              ("m" + i).getBytes(StandardCharsets.UTF_8)));
    }

    for (MqttSocket subscriber : subscribers) {
      for (int i = 0; i < count; i++) {
        assertThat(text(subscriber.receive())).isEqualTo("m" + i);
      }
    }
    if (qos == 0) {
      assertThat(cluster.log.contains("m300")).as("the publisher stays in the log").isFalse();
    }
  }

  @Test
  void a_will_reaches_a_group_behind_a_broken_link() {
    MqttSocket member = connected(1).subscribe("$share/g/t", 1);
    MqttSocket device = connected(0, options -> options.will("t", "will", 1, false));
    cluster.bus.cut("n1", "n2");
    // A node sends SUBACK only after trying to sync with the other nodes, so after this unrelated
    // subscription, the subscriber's node has noticed the broken link.
    member.subscribe("other", 0);

    device.cut();

    assertThat(text(member.receive())).isEqualTo("will");
  }

  @Test
  void only_sys_topics_stay_on_their_node() {
    MqttSocket subscriber = connected(1).subscribe("$SYSTEM/x", 0);

    connected(0).publish("$SYSTEM/x", "far", 0);

    assertThat(text(subscriber.receive())).isEqualTo("far");
  }

  @Test
  void a_message_of_qos_0_does_not_overtake_one_that_was_acknowledged() {
    MqttSocket subscriber = connected(1).subscribe("t", 0);
    MqttSocket publisher = connected(0);
    cluster.log.lag("n2");

    publisher.publish("t", "first", 1).publish("t", "second", 0).expectSilence();
    subscriber.expectSilence();
    cluster.log.heal("n2");

    assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
        .containsExactly("first", "second");
  }
}
