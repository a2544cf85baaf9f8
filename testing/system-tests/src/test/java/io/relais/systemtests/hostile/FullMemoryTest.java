package io.relais.systemtests.hostile;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.QUOTA_EXCEEDED;
import static io.relais.protocol.ReasonCode.SERVER_BUSY;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Takes memory until the node refuses, after which ordinary clients must still be served.
@Tag("faults")
class FullMemoryTest {
  private static final int ATTEMPTS_MAX = 20_000;
  private static final byte[] RETAINED = new byte[50_000];

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "'', SHORT, false",
    "$exclusive/, DEEP, false",
    "$share/g/, LONG, false",
    "$share/g/, SHORT, true",
    "'', DEEP, true"
  })
  void subscriptions_are_refused(String prefix, Names names, boolean isPersistent) {
    try (var node = new MeasuredNode(folder, "store=disk")) {
      int perPacket = names == Names.LONG ? 10 : 99;
      for (int client = 0, granted = 1; granted > 0 && client < 100; client++) {
        MqttSocket socket =
            node.connect("c" + client, isPersistent ? Connecting::persistent : identity());
        int first = client * 100_000;
        granted =
            untilRefused(n -> subscribe(socket, prefix, names, first + n * perPacket, perPacket));
      }

      assertThat(node.metric("relais_store_refused_subscribes_total")).isPositive();
      assertThat(node.liveHeap().bytes()).isBetween(64L << 20, 192L << 20);
      expectService(node);
      node.closeAll();
      await().until(() -> node.metric("relais_clients_heap_bytes") < 10_000);
    }
  }

  private static ReasonCode subscribe(
      MqttSocket socket, String prefix, Names names, int first, int count) {
    Packet.Subscription[] filters =
        IntStream.range(first, first + count)
            .mapToObj(n -> MqttSocket.subscription(prefix + names.of(n), 1))
            .toArray(Packet.Subscription[]::new);
    return socket.suback(Properties.NONE, filters).reasons().getLast();
  }

  @Test
  @Tag("release")
  void clients_with_long_names_and_their_aliases_are_refused() {
    try (var node = new MeasuredNode(folder)) {
      MqttSocket early = node.connect("early", identity());
      untilRefused(
          n -> connect(node, Names.LONG.of(n), options -> options.username(Names.LONG.of(n))));

      for (int alias = 1; alias <= 3; alias++) {
        Properties properties = Properties.builder().add(Property.TOPIC_ALIAS, alias).build();
        early.send(
            new Packet.Publish(false, 0, false, Names.LONG.of(alias), 0, properties, new byte[0]));
      }

      assertThat(early.expectRefused(QUOTA_EXCEEDED)).isEqualTo(QUOTA_EXCEEDED);
      expectService(node);
    }
  }

  @Test
  @Tag("release")
  void refused_clients_that_stay_do_not_fill_the_heap() {
    try (var node = new MeasuredNode(folder)) {
      IntStream.range(0, 500).forEach(n -> node.keep(node.refusedLogin(Names.LONG.of(n))));

      assertThat(node.liveHeap().bytes()).isLessThan(48L << 20);
      expectService(node);
    }
  }

  private static ReasonCode connect(
      MeasuredNode node, String clientId, UnaryOperator<Connecting> options) {
    MqttSocket socket = node.openAndKeep();
    socket.sendConnect(clientId, defaults -> options.apply(defaults.keepAlive(0)));
    return socket.expect(Packet.Connack.class).reason();
  }

  @Test
  @Tag("release")
  void a_store_in_memory_refuses_messages_for_many_offline_sessions_and_keeps_the_others() {
    try (var node = new MeasuredNode(folder)) {
      IntStream.range(0, 2_000)
          .forEach(
              n -> node.connect("c" + n, Connecting::persistent).subscribe("all", 1).disconnect());
      MqttSocket publisher = node.connect("publisher", identity());

      int accepted =
          untilRefused(
              n ->
                  publisher.sendPublish("all", "small", 1, 1).expect(Packet.Puback.class).reason());

      assertThat(node.metric("relais_messages_queued")).isEqualTo(2_000L * accepted);
      expectService(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void clients_and_a_store_in_memory_share_their_part_of_the_heap(boolean isStoreFirst) {
    try (var node = new MeasuredNode(folder)) {
      MqttSocket publisher = node.connect("publisher", identity());
      IntFunction<ReasonCode> retain = n -> retain(publisher, n);
      IntFunction<ReasonCode> stay = n -> connect(node, Names.LONG.of(n), identity());

      untilRefused(isStoreFirst ? retain : stay);
      untilRefused(isStoreFirst ? stay : retain);

      assertThat(node.liveHeap().bytes()).isBetween(128L << 20, 192L << 20);
      expectService(node);
    }
  }

  @Test
  void a_full_store_in_memory_leaves_room_for_wills_sessions_and_large_clients() {
    try (var node = new MeasuredNode(folder)) {
      MqttSocket publisher = node.connect("publisher", identity());
      untilRefused(n -> retain(publisher, n));

      assertThat(subscribe(publisher, "", Names.SHORT, 0, 99).isError()).isFalse();
      IntStream.range(0, 1_200).forEach(n -> node.connect(n + "u".repeat(5_000), identity()));

      node.connect("device", options -> options.persistent().will("state", "offline", 1, false));
    }
  }

  @Tag("release")
  @Test
  void a_store_in_memory_does_not_displace_clients() {
    try (var node = new MeasuredNode(folder)) {
      MqttSocket publisher = node.connect("publisher", identity());
      fillWithClients(node, publisher, false);

      untilRefused(n -> retain(publisher, n));

      assertThat(node.metric("relais_crowded_out_clients_total")).isZero();
      assertThat(node.liveHeap().bytes()).isLessThan(200L << 20);
    }
  }

  @Test
  void all_budgets_together_fit_the_heap() {
    fillAllBudgets(true, "disk");
  }

  @Tag("release")
  @ParameterizedTest
  @CsvSource({"false, disk", "true, memory", "false, memory"})
  void all_budgets_fit_in_any_order_and_with_any_store(boolean areClientsFirst, String store) {
    fillAllBudgets(areClientsFirst, store);
  }

  private void fillAllBudgets(boolean areClientsFirst, String store) {
    try (var node =
        new MeasuredNode(
            folder,
            "store=" + store,
            "listeners.0.allow-anonymous=true",
            "limits.queue-full=drop-oldest")) { // keeps the stuck client and its messages
      node.api()
          .post("/api/v1/users", Api.json("{'username':'ann','password':'a long password'}"))
          .is(201);
      MqttSocket publisher = node.connect("publisher", identity());
      node.connect("stuck", options -> options.property(Property.RECEIVE_MAXIMUM, 1))
          .subscribe("stuck", 1);
      List<MqttSocket> senders =
          IntStream.range(0, 80).mapToObj(n -> node.connect("sender" + n, identity())).toList();
      Runnable clients = () -> fillWithClients(node, publisher, store.equals("memory"));
      Runnable buffers =
          () -> {
            IntStream.range(0, 900)
                .forEach(n -> publisher.publish("stuck", n + "x".repeat(100_000), 1));
            Packet publish = MqttSocket.publishing("incomplete", "x".repeat(500_000), 1, 1);
            senders.forEach(sender -> sendIncomplete(sender, publish));
            IntStream.range(0, 300).forEach(_ -> sendIncompleteLogin(node.openAndKeep()));
          };

      (areClientsFirst ? List.of(clients, buffers) : List.of(buffers, clients))
          .forEach(Runnable::run);
      signInWrongly(node, Stream.generate(node::openAndKeep).limit(4).toList());

      assertThat(node.liveHeap().bytes()).isBetween(160L << 20, 224L << 20);
      await().ignoreExceptions().untilAsserted(() -> expectService(node));
    }
  }

  /// Fills the memory for large clients, and then that for usual ones.
  private static void fillWithClients(MeasuredNode node, MqttSocket publisher, boolean retains) {
    if (retains) {
      untilRefused(n -> retain(publisher, n));
    }
    untilRefused(n -> connectUnlessBusy(node, Names.LONG.of(n)));
    untilRefused(n -> connectUnlessBusy(node, n + "u".repeat(5_000)));
    node.closeNewest(10);
  }

  /// Retries until incomplete logins are old enough to be closed for this one.
  private static ReasonCode connectUnlessBusy(MeasuredNode node, String clientId) {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(
            () -> {
              MqttSocket socket =
                  node.openAndKeep().sendConnect(clientId, options -> options.keepAlive(0));
              return socket.expectPacketOrClosed() instanceof Packet.Connack connack
                  ? connack.reason()
                  : SERVER_BUSY;
            },
            reason -> reason != SERVER_BUSY);
  }

  private static ReasonCode retain(MqttSocket publisher, int number) {
    return publisher
        .send(new Packet.Publish(false, 1, true, "r/" + number, 1, Properties.NONE, RETAINED))
        .expect(Packet.Puback.class)
        .reason();
  }

  private static void sendIncompleteLogin(MqttSocket stranger) {
    byte[] start = new byte[120_000];
    System.arraycopy(HexFormat.of().parseHex("10c0b00700044d5154540502"), 0, start, 0, 12);
    stranger.send(start);
  }

  private static void sendIncomplete(MqttSocket sender, Packet packet) {
    byte[] bytes = Wire.encode(packet, MQTT_5);
    sender.send(Arrays.copyOf(bytes, bytes.length - 1));
  }

  /// Makes all threads for passwords hash at the same time.
  private static void signInWrongly(MeasuredNode node, List<MqttSocket> clients) {
    clients.forEach(
        client -> client.sendConnect("", options -> options.username("ann").password("wrong")));
    node.api().as(null).post("/api/v1/session", Api.signIn("admin", "wrong")).is(401);
    clients.forEach(
        client -> assertThat(client.expect(Packet.Connack.class).reason().isError()).isTrue());
  }

  /// @return the number of attempts that succeeded
  private static int untilRefused(IntFunction<ReasonCode> attempt) {
    for (int n = 0; n < ATTEMPTS_MAX; n++) {
      ReasonCode reason = attempt.apply(n);
      if (reason.isError()) {
        assertThat(reason).isEqualTo(QUOTA_EXCEEDED);
        return n;
      }
    }
    throw new AssertionError("the node has not refused any of " + ATTEMPTS_MAX + " attempts");
  }

  private static void expectService(MeasuredNode node) {
    MqttSocket subscriber = node.connect("subscriber", identity()).subscribe("usual/+", 1);
    node.connect("usual", identity()).publish("usual/topic", "arrives", 1);
    assertThat(MqttSocket.text(subscriber.receive())).isEqualTo("arrives");
  }
}
