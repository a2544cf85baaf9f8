package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.count.Counter;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unless a test says otherwise, a client has room for one message in flight and two that wait.
class OverflowTest {
  private static final String GROUP = "$share/g/t";

  private OneLoop node = new OneLoop();

  @AfterEach
  void close() {
    node.close();
  }

  private void use(OneLoop other) {
    node.close();
    node = other;
  }

  private OneLoop.Connected connect(String clientId) {
    return node.connect(clientId, ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(1));
  }

  private OneLoop.Connected subscriber(String filter) throws MalformedPacket {
    var client = connect("subscriber");
    client.subscribe(filter, 2);
    return client;
  }

  private void publish(String... payloads) {
    Stream.of(payloads).forEach(payload -> node.publish(payload, 1));
  }

  private void pass(long millis) {
    node.advanceTime(millis);
    node.runTasks();
  }

  /// Acknowledges messages until no more arrive.
  private static List<String> receiveAll(OneLoop.Connected client) throws MalformedPacket {
    List<String> received = new ArrayList<>();
    while (received.addAll(client.payloads())) {
      assertThat(client.connection.endedWith).isNull();
      client.outbound.acks().onPuback(received.size());
    }
    return received;
  }

  @Test
  void a_full_session_gets_nothing_after_the_gap_and_ends_after_its_last_acknowledgement()
      throws MalformedPacket {
    var client = subscriber("t");
    publish("a", "b", "c", "d");
    client.outbound.acks().onPuback(1);
    client.outbound.acks().onPuback(2);

    publish("e");
    node.publish("f", 0);

    assertThat(client.payloads()).containsExactly("a", "b", "c");
    assertThat(node.count(Counter.DROPPED_QUEUE_FULL)).isEqualTo(3);
    assertThat(client.connection.endedWith).isNull();
    client.outbound.acks().onPuback(3);
    node.runTasks();
    assertThat(client.connection.endedWith).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
  }

  @Test
  void with_drop_oldest_the_session_continues() throws MalformedPacket {
    use(OneLoop.droppingOldest(1 << 30));
    var client = subscriber("t");

    publish("a", "b", "c", "d");

    assertThat(receiveAll(client)).containsExactly("a", "c", "d");
    assertThat(node.count(Counter.DROPPED_QUEUE_FULL)).isOne();
    assertThat(client.connection.endedWith).isNull();
  }

  @Test
  void dropped_qos_0_messages_do_not_end_the_session() throws MalformedPacket {
    var client = subscriber("t");
    client.connection.setBlocked(true);

    node.publish("pushed out", 0);
    publish("a", "b");
    node.publish("no room", 0);
    client.connection.setBlocked(false);
    client.outbound.drain();

    assertThat(receiveAll(client)).containsExactly("a", "b");
    assertThat(client.connection.endedWith).isNull();
  }

  @Test
  void the_session_ends_when_its_client_stops_acknowledging() throws MalformedPacket {
    var client = subscriber("t");
    publish("a", "b", "c", "d");
    pass(Overflow.IDLE_MILLIS_MAX - 1);
    client.outbound.acks().onPuback(1);
    pass(Overflow.IDLE_MILLIS_MAX - 1);
    assertThat(client.connection.endedWith).isNull();

    pass(1);

    assertThat(client.connection.endedWith).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
  }

  /// With 11 messages, the eviction trims the backlog. With 30, the budget also refuses messages.
  @ParameterizedTest
  @ValueSource(ints = {11, 30})
  void a_full_memory_budget_takes_the_newest_messages_and_ends_the_session(int count)
      throws MalformedPacket {
    use(new OneLoop(null, 40_000, new OneLoop.Options(100, true, 1_000, 0), false));
    var client = subscriber("t");
    List<String> all = IntStream.range(0, count).mapToObj(i -> i + " ".repeat(1_000)).toList();

    all.forEach(this::publish);

    List<String> received = receiveAll(client);
    assertThat(received).hasSizeBetween(5, count - 1).isEqualTo(all.subList(0, received.size()));
    assertThat(node.count(Counter.DROPPED_QUEUE_FULL)).isEqualTo(count - received.size());
    assertThat(client.connection.endedWith).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    assertThat(node.heldMessageBytes()).isZero();
  }

  @Test
  void with_drop_oldest_a_full_memory_budget_takes_the_oldest_message() throws MalformedPacket {
    use(OneLoop.droppingOldest(40_000));
    var client = subscriber("t");
    String newest = "c".repeat(5_000);

    publish("a", "b".repeat(6_000), newest);

    assertThat(receiveAll(client)).containsExactly("a", newest);
    assertThat(client.connection.endedWith).isNull();
  }

  @Test
  void the_other_members_get_what_a_full_member_cannot_take_and_what_it_leaves_behind()
      throws MalformedPacket {
    var full = connect("full");
    Subscription subscription = full.subscribe(GROUP, 1);
    publish("a", "b", "c");
    var other = subscriber(GROUP);
    publish("d", "e");
    node.runTasks();
    assertThat(full.outbound.hasOverflowed()).isTrue();

    full.leave(subscription);
    publish("f");

    assertThat(receiveAll(other)).containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f");
    assertThat(other.connection.endedWith).isNull();
  }
}
