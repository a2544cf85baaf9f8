package io.relais.systemtests.hostile;

import static io.relais.systemtests.api.Api.json;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.hostile.MeasuredNode.Heap;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Searches for memory that stays behind when a client or an API user has released something. Each
/// case runs N cycles, and then 9 N more, after which the live heap must not have grown.
@Tag("faults")
class ReleasedMemoryTest {
  private static final int NOISE_BYTES = 512 << 10;

  /// The bound of the list of devices, which is 1/32 of the heap.
  private static final int DEVICES_BYTES = 8 << 20;

  /// The bound of the store's cache of retained topics.
  private static final int RETAINED_BYTES = 8 << 20;

  /// The bound of the audit log.
  private static final int AUDIT_BYTES = 2 << 20;

  private static final UnaryOperator<Connecting> CLEAN = identity();
  private static final UnaryOperator<Connecting> PERSISTENT = Connecting::persistent;

  @TempDir private static Path folder;
  private static MeasuredNode node;

  /// @param cacheBytes the stated bound of the caches that the cycles fill
  /// @param prepare returns the cycle, which gets a new number each time
  record Case(
      String name,
      Names names,
      int cycles,
      int cacheBytes,
      BiFunction<String, Names, IntConsumer> prepare) {
    @Override
    public String toString() {
      return name + ", " + names;
    }
  }

  @BeforeAll
  static void start() {
    node = new MeasuredNode(folder, "streams.all.filter=replayed/#");
  }

  @AfterEach
  void closeClients() {
    node.closeAll();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @MethodSource("mainCases")
  void the_live_heap_does_not_grow_with_the_number_of_cycles(Case tested) {
    check(tested);
  }

  /// Small leftovers need many more cycles to show than those that keep a long name.
  @Tag("release")
  @ParameterizedTest
  @MethodSource("casesWithShortNames")
  void the_live_heap_does_not_grow_with_many_cycles_of_short_names(Case tested) {
    check(tested);
  }

  private static void check(Case tested) {
    IntConsumer cycle = tested.prepare.apply(tested.toString(), tested.names);
    IntStream.range(0, tested.cycles).forEach(cycle);
    long before = node.liveHeap().bytes();

    IntStream.range(tested.cycles, 10 * tested.cycles).forEach(cycle);

    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () -> {
              Heap after = node.liveHeap();
              assertThat(after.bytes() - before)
                  .as("%s: the growth of this heap:%n%s%n", tested, after.largestClasses())
                  .isLessThan(NOISE_BYTES + tested.cacheBytes);
            });
  }

  @Tag("release")
  @ParameterizedTest
  @MethodSource("otherCases")
  void the_live_heap_does_not_grow_in_the_other_cases(Case tested) {
    check(tested);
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
    List<Case> all = cases(Names.LONG, 30);
    addRequests(all);
    return all;
  }

  static List<Case> casesWithShortNames() {
    return cases(Names.SHORT, 1_000);
  }

  private static List<Case> cases(Names names, int cycles) {
    List<Case> all = new ArrayList<>();
    addConnections(all, names, cycles);
    addSubscriptions(all, names, cycles);
    all.add(new Case("aliases", names, cycles, 0, ReleasedMemoryTest::aliases));
    all.add(new Case("retained", names, cycles, RETAINED_BYTES, ReleasedMemoryTest::retained));
    return all;
  }

  // ---- connections

  private static void addConnections(List<Case> all, Names names, int cycles) {
    all.add(connections("refused logins", names, cycles, name -> node.refusedLogin(name).cut()));
    all.add(connections("connections", names, cycles, name -> visit(name, CLEAN).cut()));
    all.add(
        connections(
            "wills",
            names,
            cycles,
            name -> visit(name, options -> options.will(name, "gone", 1, false)).cut()));
    all.add(
        connections(
            "sessions",
            names,
            cycles,
            name -> {
              visit(name, PERSISTENT).subscribe(name, 1).subscribe("$share/g/" + name, 1).cut();
              visit(name, CLEAN).cut();
            }));
  }

  private static Case connections(String name, Names names, int cycles, Consumer<String> visit) {
    return new Case(name, names, cycles, DEVICES_BYTES, (_, _) -> n -> visit.accept(names.of(n)));
  }

  private static MqttSocket visit(String clientId, UnaryOperator<Connecting> options) {
    MqttSocket client = node.open();
    client.connect(clientId, options);
    return client;
  }

  // ---- subscriptions

  private static void addSubscriptions(List<Case> all, Names names, int cycles) {
    for (UnaryOperator<Connecting> session : List.of(CLEAN, PERSISTENT)) {
      String of = session == CLEAN ? " of a clean session" : " of a persistent session";
      for (String prefix : List.of("", "$share/g/", "$exclusive/", "$replay/0s/replayed/")) {
        all.add(
            new Case(
                prefix + "filters" + of,
                names,
                cycles,
                0,
                (id, _) -> {
                  MqttSocket client = node.connect(id, session);
                  return n -> subscribeAndLeave(client, prefix + names.of(n));
                }));
      }
      all.add(
          new Case(
              "repeated SUBSCRIBE behind retained messages" + of,
              names,
              2 * cycles,
              0,
              (id, _) -> repeatedSubscribe(id, names, session)));
    }
    all.add(
        new Case(
            "former members of a queue",
            names,
            cycles,
            DEVICES_BYTES,
            ReleasedMemoryTest::formerMembers));
  }

  private static void subscribeAndLeave(MqttSocket client, String filter) {
    client.subscribe(filter, 1).unsubscribe(filter);
  }

  /// The client acknowledges nothing, so it never gets to the end of its retained messages.
  private static IntConsumer repeatedSubscribe(
      String id, Names names, UnaryOperator<Connecting> session) {
    MqttSocket publisher = node.connect(id + " publisher", CLEAN);
    IntStream.range(0, 1_500).forEach(n -> publisher.publishRetained("behind/" + n, "value", 1));
    MqttSocket client =
        node.connect(id, options -> session.apply(options).property(Property.RECEIVE_MAXIMUM, 1));
    client.subscribe("behind/#", 1).expectPublish();
    return n -> client.subscribe(names.of(0), 1);
  }

  /// Each member takes one job, unsubscribes, and only then disconnects.
  private static IntConsumer formerMembers(String id, Names names) {
    String topic = "jobs/" + names;
    String filter = "$queue/" + names + "/" + topic;
    MqttSocket publisher = node.connect(id, CLEAN);
    return n -> {
      MqttSocket member = visit(names.of(n), CLEAN).subscribe(filter, 1);
      publisher.publish(topic, "job", 1);
      member.receive();
      member.unsubscribe(filter);
      member.cut();
    };
  }

  // ---- messages

  private static IntConsumer aliases(String id, Names names) {
    MqttSocket client = node.connect(id, CLEAN);
    Properties alias = Properties.builder().add(Property.TOPIC_ALIAS, 1).build();
    return n ->
        client
            .send(new Packet.Publish(false, 0, false, names.of(n), 0, alias, new byte[0]))
            .publish("processed", "", 1);
  }

  private static IntConsumer retained(String id, Names names) {
    MqttSocket client = node.connect(id, CLEAN);
    return n -> client.publishRetained(names.of(n), "value", 1).publishRetained(names.of(n), "", 1);
  }

  // ---- the API

  private interface Requests {
    void run(Api api, int number);
  }

  private static void addRequests(List<Case> all) {
    String topic = "x".repeat(400);
    all.add(
        requests(
            "traces",
            10,
            (api, n) -> {
              api.post(
                      "/api/v1/traces", json("{'name':'t%d','topic':'%s'}".formatted(n, n + topic)))
                  .is(201);
              api.delete("/api/v1/traces/t" + n).is(204);
            }));
    all.add(
        requests(
            "topic metrics",
            100,
            (api, n) -> {
              api.post("/api/v1/topic-metrics", json("{'filter':'m%d'}".formatted(n))).is(201);
              api.delete("/api/v1/topic-metrics/m" + n).is(204);
            }));
    all.add(
        requests(
            "bans",
            100,
            (api, n) -> {
              String ban = json("{'kind':'client','value':'b%d'}".formatted(n));
              api.delete("/api/v1/bans/" + api.post("/api/v1/bans", ban).is(201).text("id"))
                  .is(204);
            }));
    all.add(
        requests(
            "queues",
            100,
            (api, n) -> {
              MqttSocket client = visit("queues", CLEAN);
              subscribeAndLeave(client, "$queue/q%d/%s".formatted(n, topic));
              client.cut();
              api.delete("/api/v1/queues/q" + n).is(204);
            }));
  }

  private static Case requests(String name, int cycles, Requests requests) {
    return new Case(
        name, Names.SHORT, cycles, AUDIT_BYTES, (_, _) -> n -> requests.run(node.api(), n));
  }
}
