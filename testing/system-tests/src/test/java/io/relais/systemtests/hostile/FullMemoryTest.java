package io.relais.systemtests.hostile;

import static io.relais.protocol.ReasonCode.QUOTA_EXCEEDED;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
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
  void clients_and_a_store_in_memory_share_their_part_of_the_heap(boolean isStoreFirst) {
    try (var node = new MeasuredNode(folder)) {
      MqttSocket publisher = node.connect("publisher", identity());
      byte[] payload = new byte[50_000];
      IntFunction<ReasonCode> retain =
          n ->
              publisher
                  .send(new Packet.Publish(false, 1, true, "r/" + n, 1, Properties.NONE, payload))
                  .expect(Packet.Puback.class)
                  .reason();
      IntFunction<ReasonCode> stay = n -> connect(node, Names.LONG.of(n), identity());

      untilRefused(isStoreFirst ? retain : stay);
      untilRefused(isStoreFirst ? stay : retain);

      assertThat(node.liveHeap().bytes()).isBetween(128L << 20, 192L << 20);
      expectService(node);
    }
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
