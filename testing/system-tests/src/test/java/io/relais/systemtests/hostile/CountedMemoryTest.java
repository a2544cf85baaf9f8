package io.relais.systemtests.hostile;

import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.hostile.MeasuredNode.Heap;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Searches for memory that clients hold without being charged for it. In each case, the growth of
/// the memory budgets must be within a factor of two of the growth of the live heap.
@Tag("faults")
class CountedMemoryTest {
  private static final int NOISE_BYTES = 1 << 20;
  private static final UnaryOperator<Connecting> CLEAN = identity();
  private static final UnaryOperator<Connecting> PERSISTENT = Connecting::persistent;

  private enum Holder {
    CLEAN,
    PERSISTENT,
    OFFLINE
  }

  record Case(String name, Consumer<MeasuredNode> acquire, List<String> settings) {
    Case(String name, Consumer<MeasuredNode> acquire) {
      this(name, acquire, List.of("limits.queues=10000"));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @ParameterizedTest
  @MethodSource("mainCases")
  void the_budgets_count_what_the_heap_holds(Case tested, @TempDir Path folder) {
    check(tested, folder);
  }

  @Tag("release")
  @ParameterizedTest
  @MethodSource("allSubscriptions")
  void the_budgets_count_each_kind_of_subscription_with_each_kind_of_name(
      Case tested, @TempDir Path folder) {
    check(tested, folder);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacing_a_subscription_keeps_no_second_copy_of_its_filter(
      boolean isPersistent, @TempDir Path folder) {
    try (var node = new MeasuredNode(folder)) {
      String filter = Names.LONG.of(0);
      List<MqttSocket> clients =
          IntStream.range(0, 100)
              .mapToObj(n -> node.connect("c" + n, isPersistent ? PERSISTENT : CLEAN))
              .map(client -> client.subscribe("other", 0).subscribe(filter, 0))
              .toList();
      long heldBefore = node.liveHeap().bytes();

      clients.forEach(client -> client.subscribe(filter, 1));

      assertThat(node.liveHeap().bytes() - heldBefore).isLessThan(3L * NOISE_BYTES);
    }
  }

  private static void check(Case tested, Path folder) {
    try (var node = new MeasuredNode(folder, tested.settings.toArray(String[]::new))) {
      node.connect("first", PERSISTENT).subscribe("first", 1).publish("second", "", 1);
      long countedBefore = node.countedBytes();
      long heldBefore = node.liveHeap().bytes();

      tested.acquire.accept(node);

      await()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofSeconds(1))
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(
              () -> {
                Heap heap = node.liveHeap();
                long held = heap.bytes() - heldBefore;
                long counted = node.countedBytes() - countedBefore;
                assertThat(held)
                    .as("%s: enough to measure", tested)
                    .isGreaterThan(3L * NOISE_BYTES);
                assertThat(counted)
                    .as("%s: counted for %d bytes in%n%s%n", tested, held, heap.largestClasses())
                    .isBetween((held - NOISE_BYTES) / 2, (held + NOISE_BYTES) * 2);
              });
    }
  }

  @Tag("release")
  @ParameterizedTest
  @MethodSource("otherCases")
  void the_budgets_count_the_other_cases(Case tested, @TempDir Path folder) {
    check(tested, folder);
  }

  /// Every sixth case. The `release` suite runs the others.
  static Stream<Case> mainCases() {
    List<Case> all = allCases();
    return all.stream().filter(tested -> all.indexOf(tested) % 6 == 0);
  }

  static Stream<Case> otherCases() {
    List<Case> all = allCases();
    return all.stream().filter(tested -> all.indexOf(tested) % 6 != 0);
  }

  private static List<Case> allCases() {
    return List.of(
        subscriptions("", Names.SHORT, Holder.CLEAN),
        subscriptions("$exclusive/", Names.DEEP, Holder.CLEAN),
        subscriptions("$share/g/", Names.LONG, Holder.PERSISTENT),
        subscriptions("$share/g/", Names.SHORT, Holder.OFFLINE),
        new Case("named queues", CountedMemoryTest::namedQueues),
        new Case("the same filters in many sessions", CountedMemoryTest::sameFilters),
        new Case("connections with long names", CountedMemoryTest::longNames),
        new Case("aliases", CountedMemoryTest::aliases),
        new Case("connections, some of which used a long topic", CountedMemoryTest::longTopics),
        new Case(
            "connections, some of which passed access rules with a long topic",
            CountedMemoryTest::longTopics,
            List.of(
                "authorization.rules.0.effect=allow",
                "authorization.rules.0.action=all",
                "authorization.rules.0.filter=#")),
        new Case("connections, some of which got a long topic", CountedMemoryTest::receivedTopics),
        new Case("queue entries that share a message", CountedMemoryTest::sharedMessages),
        new Case("stored messages of long client IDs", node -> longPublishers(node, PERSISTENT)),
        new Case("waiting messages of long client IDs", node -> longPublishers(node, CLEAN)));
  }

  static List<Case> allSubscriptions() {
    List<Case> all = new ArrayList<>();
    for (String prefix : List.of("", "$share/g/", "$exclusive/")) {
      for (Names names : Names.values()) {
        for (Holder holder : Holder.values()) {
          all.add(subscriptions(prefix, names, holder));
        }
      }
    }
    return all;
  }

  private static Case subscriptions(String prefix, Names names, Holder holder) {
    return new Case(
        "%sfilters, %s, %s session".formatted(prefix, names, holder),
        node -> {
          MqttSocket client = node.connect("holder", holder == Holder.CLEAN ? CLEAN : PERSISTENT);
          subscribe(client, prefix, names);
          if (holder == Holder.OFFLINE) {
            client.disconnect();
          }
        });
  }

  private static void subscribe(MqttSocket client, String prefix, Names names) {
    int count =
        switch (names) {
          case SHORT -> 12_000;
          case DEEP -> 1_000;
          case LONG -> 50;
        };
    IntStream.range(0, count).forEach(n -> client.subscribe(prefix + names.of(n), 1));
  }

  private static void namedQueues(MeasuredNode node) {
    MqttSocket client = node.connect("holder", CLEAN);
    IntStream.range(0, 4_000)
        .forEach(n -> client.subscribe("$queue/q%d/jobs/%d".formatted(n, n), 1));
    client.cut();
  }

  private static void sameFilters(MeasuredNode node) {
    Packet.Subscription[] filters =
        IntStream.range(0, 300)
            .mapToObj(n -> MqttSocket.subscription("plant/line/" + n + "/state", 1))
            .toArray(Packet.Subscription[]::new);
    IntStream.range(0, 100)
        .forEach(n -> node.connect("c" + n, CLEAN).subscribe(Properties.NONE, filters));
  }

  private static void longNames(MeasuredNode node) {
    IntStream.range(0, 60)
        .mapToObj(Names.LONG::of)
        .forEach(name -> node.connect(name, options -> options.will(name, "", 0, false)));
  }

  private static void aliases(MeasuredNode node) {
    for (int n = 0; n < 400; n++) {
      MqttSocket client = node.connect("c" + n, CLEAN);
      for (int alias = 1; alias <= 64; alias++) {
        Properties properties = Properties.builder().add(Property.TOPIC_ALIAS, alias).build();
        client.send(
            new Packet.Publish(false, 0, false, "t".repeat(128), 0, properties, new byte[0]));
      }
      client.publish("processed", "", 1);
    }
  }

  private static void longTopics(MeasuredNode node) {
    IntStream.range(0, 2_000)
        .forEach(
            n -> node.connect("c" + n, CLEAN).publish(n < 200 ? Names.LONG.of(n) : "t", "", 1));
  }

  private static void receivedTopics(MeasuredNode node) {
    IntStream.range(0, 1_000).forEach(n -> node.connect("idle" + n, CLEAN));
    MqttSocket publisher = node.connect("publisher", CLEAN);
    for (int n = 0; n < 200; n++) {
      MqttSocket subscriber = node.connect("c" + n, CLEAN).subscribe("n" + n + "/+", 1);
      publisher.publish(Names.LONG.of(n), "", 1);
      subscriber.receive();
    }
  }

  private static void sharedMessages(MeasuredNode node) {
    IntStream.range(0, 500)
        .forEach(n -> node.connect("c" + n, PERSISTENT).subscribe("all", 1).disconnect());
    MqttSocket publisher = node.connect("publisher", CLEAN);
    IntStream.range(0, 200).forEach(n -> publisher.publish("all", "small", 1));
  }

  /// A message contains the client ID of its publisher.
  private static void longPublishers(MeasuredNode node, UnaryOperator<Connecting> subscriber) {
    node.connect(
            "behind", options -> subscriber.apply(options).property(Property.RECEIVE_MAXIMUM, 1))
        .subscribe("small", 1);
    IntStream.range(0, 150)
        .forEach(n -> node.connect(Names.LONG.of(n), CLEAN).publish("small", "", 1).cut());
  }
}
