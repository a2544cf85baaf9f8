package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.OneLoop;
import io.relais.broker.count.Counter;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.StoredSubscription;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutboundTest {
  private final OneLoop node = new OneLoop();

  @AfterEach
  void close() {
    node.close();
  }

  private OneLoop.Connected connect(Properties properties) {
    return node.connect("subscriber", ProtocolVersion.MQTT_5, false, properties);
  }

  private static DeliveryOutcome offer(Subscription to, String payload, int qos) {
    return offer(to, OneLoop.message(payload, qos, 0));
  }

  private static DeliveryOutcome offer(Subscription to, Message message) {
    var outbound = (Outbound) to.subscriber;
    return outbound.offer(outbound.deliveryOf(message), to);
  }

  @Test
  void a_message_is_sent_with_the_lower_qos() throws MalformedPacket {
    var client = connect(Properties.NONE);
    Subscription subscription = client.subscribe("t", 1);

    offer(subscription, "a", 2);
    offer(subscription, "b", 0);

    assertThat(client.received())
        .extracting(packet -> ((Packet.Publish) packet).qos())
        .containsExactly(1, 0);
  }

  @Test
  void a_message_waits_until_the_window_has_room() throws MalformedPacket {
    var client = connect(OneLoop.receiveMaximum(1));
    Subscription subscription = client.subscribe("t", 1);
    assertThat(offer(subscription, "a", 1)).isEqualTo(DeliveryOutcome.SENT);
    assertThat(offer(subscription, "b", 1)).isEqualTo(DeliveryOutcome.QUEUED);
    assertThat(client.payloads()).containsExactly("a");

    client.outbound.acks().onPuback(1);

    assertThat(client.payloads()).containsExactly("b");
  }

  @Test
  void a_full_backlog_drops_qos_0_first() throws MalformedPacket {
    var client = connect(Properties.NONE);
    Subscription subscription = client.subscribe("t", 1);
    client.connection.setBlocked(true);

    offer(subscription, "alarm 1", 1);
    offer(subscription, "reading", 0);
    offer(subscription, "alarm 2", 1);
    offer(subscription, "reading", 0);
    client.connection.setBlocked(false);
    client.outbound.drain();

    assertThat(client.payloads()).containsExactly("alarm 1", "alarm 2");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void messages_that_wait_for_the_socket_keep_their_order_across_qos_levels(boolean persistent)
      throws MalformedPacket {
    var client = node.connect("subscriber", ProtocolVersion.MQTT_5, persistent, Properties.NONE);
    Subscription subscription = client.subscribe("t", 1);
    QueueEntry first = OneLoop.entry(0, OneLoop.message("a", 1, 0));
    client.connection.setBlocked(true);

    if (persistent) {
      client.outbound.onQueued(0, first);
    } else {
      offer(subscription, first.message());
    }
    offer(subscription, "b", 0);
    client.connection.setBlocked(false);
    client.outbound.drain();
    if (persistent) {
      node.lane.answerRead(List.of(first));
    }

    assertThat(client.payloads()).containsExactly("a", "b");
  }

  @Test
  void all_backlogs_share_a_quarter_of_the_memory_of_the_broker() throws MalformedPacket {
    try (var small = new OneLoop(null, 40_000)) {
      Subscription first =
          small
              .connect("one", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(1))
              .subscribe("t", 1);
      Subscription other =
          small
              .connect("other", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(1))
              .subscribe("t", 1);
      offer(first, "fills the window", 1);
      offer(other, "fills the window", 1);

      assertThat(offer(first, "x".repeat(6_000), 1)).isEqualTo(DeliveryOutcome.QUEUED);
      assertThat(offer(other, "y".repeat(5_000), 1)).isEqualTo(DeliveryOutcome.QUEUED);
      small.runTasks();

      assertThat(((Outbound) first.subscriber).waitingMessages()).isZero();
      assertThat(((Outbound) other.subscriber).waitingMessages()).isOne();
      assertThat(small.count(Counter.DROPPED_QUEUE_FULL)).isOne();
    }
  }

  @Test
  void a_message_that_expires_while_it_waits_is_dropped() throws MalformedPacket {
    var client = connect(OneLoop.receiveMaximum(1));
    Subscription subscription = client.subscribe("t", 1);
    offer(subscription, "a", 1);
    offer(subscription, OneLoop.message("b", 1, node.nowMillis + 1_000));

    node.advanceTime(2_000);
    client.outbound.acks().onPuback(1);

    assertThat(client.payloads()).containsExactly("a");
    assertThat(node.count(Counter.DROPPED_EXPIRED)).isEqualTo(1);
  }

  @Test
  void a_message_above_the_packet_size_of_the_client_is_dropped() throws MalformedPacket {
    var client = connect(Properties.builder().add(Property.MAXIMUM_PACKET_SIZE, 20).build());
    Subscription subscription = client.subscribe("t", 1);

    offer(subscription, "x".repeat(20), 1);

    assertThat(client.received()).isEmpty();
    assertThat(client.outbound.flow().inFlightMessages()).isZero();
    assertThat(node.count(Counter.DROPPED_TOO_LARGE)).isEqualTo(1);
  }

  @Test
  void qos_2_stays_in_the_window_until_pubcomp() throws MalformedPacket {
    var client = connect(OneLoop.receiveMaximum(1));
    Subscription subscription = client.subscribe("t", 2);
    offer(subscription, "a", 2);
    offer(subscription, "b", 2);
    assertThat(client.payloads()).containsExactly("a");

    client.outbound.acks().onPubrec(1, 0);
    assertThat(client.received())
        .containsExactly(new Packet.Pubrel(1, ReasonCode.SUCCESS, Properties.NONE));
    client.outbound.acks().onPubcomp(1);

    assertThat(client.payloads()).containsExactly("b");
  }

  @Test
  void puback_for_qos_2_is_a_protocol_error() throws MalformedPacket {
    var client = connect(Properties.NONE);
    offer(client.subscribe("t", 2), "a", 2);

    assertThatThrownBy(() -> client.outbound.acks().onPuback(1))
        .isInstanceOfSatisfying(
            MalformedPacket.class,
            e -> assertThat(e.reason()).isEqualTo(ReasonCode.PROTOCOL_ERROR));
  }

  @Test
  void the_second_message_of_a_topic_has_only_its_alias() throws MalformedPacket {
    var client = connect(Properties.builder().add(Property.TOPIC_ALIAS_MAXIMUM, 1).build());
    Subscription subscription = client.subscribe("t", 0);

    offer(subscription, "a", 0);
    offer(subscription, "b", 0);

    assertThat(client.received())
        .extracting(packet -> ((Packet.Publish) packet).topic())
        .containsExactly("t", "");
  }

  @Test
  void a_persistent_session_reads_its_queue_and_reports_acknowledgements_to_the_store()
      throws MalformedPacket {
    var client = node.connect("subscriber", ProtocolVersion.MQTT_5, true, Properties.NONE);
    client.outbound.open(
        new Outcome.Claimed(1, true, List.of(), 0, 2, 1, Map.of(), new BitSet(), false));
    client.outbound.drain();
    node.lane.answerRead(
        List.of(
            OneLoop.entry(0, OneLoop.message("a", 1, 0)),
            OneLoop.entry(1, OneLoop.message("b", 1, 0))));
    assertThat(client.received())
        .extracting(packet -> ((Packet.Publish) packet).dup())
        .containsExactly(true, false);

    client.outbound.acks().onPuback(1);
    client.outbound.acks().onPuback(2);
    node.runTasks();

    assertThat(node.lane.commands())
        .singleElement()
        .isInstanceOfSatisfying(
            Command.Acknowledge.class, done -> assertThat(done.sequences()).containsExactly(0, 1));
  }

  @Test
  void unacknowledged_messages_of_a_member_are_returned_to_its_group() throws MalformedPacket {
    var client = connect(OneLoop.receiveMaximum(1));
    Subscription member = client.subscribe("$share/g/t", 1);
    List<Message> messages =
        List.of(OneLoop.message("sent", 1, 0), OneLoop.message("waiting", 1, 0));
    messages.forEach(
        message ->
            client.outbound.offerToMember(client.outbound.deliveryOf(message), member, false));

    Map<SubscriptionFilter, List<Message>> unsent = client.outbound.end();

    assertThat(unsent).containsExactly(Map.entry(member.stored.filter(), messages));
  }

  @Test
  void a_silent_client_gets_more_messages_each_second_and_pacing_drops_none()
      throws MalformedPacket {
    var client = connect(Properties.NONE);
    Subscription subscription = client.subscribe("t", 1);
    IntStream.range(0, 70).forEach(_ -> offer(subscription, "a", 1));

    for (int expected : new int[] {20, 20, 30}) {
      assertThat(client.received()).hasSize(expected);
      node.advanceTime(InFlightPacer.SILENCE_MILLIS);
      node.runTasks();
    }
  }

  /// The Paho client sends PUBREC immediately, but passes the message to the application only at
  /// PUBREL. So only PUBCOMP shows how fast the application is.
  @Test
  void at_qos_2_pacing_is_based_on_pubcomp() throws MalformedPacket {
    var client = connect(Properties.NONE);
    Subscription subscription = client.subscribe("t", 2);
    IntStream.range(0, 70).forEach(_ -> offer(subscription, "a", 2));
    for (int packetId = 1; packetId <= InFlightPacer.LIMIT_MIN; packetId++) {
      client.outbound.acks().onPubrec(packetId, 0);
    }

    for (int packetId = 1; packetId <= InFlightPacer.LIMIT_MIN; packetId++) {
      node.advanceTime(40);
      client.outbound.acks().onPubcomp(packetId);
    }

    assertThat(client.outbound.flow().inFlightMessages()).isBetween(1, InFlightPacer.LIMIT_MIN);
  }

  @ParameterizedTest
  @CsvSource({"MQTT_3_1_1", "MQTT_5"})
  void without_pacing_a_silent_client_gets_the_whole_window_at_once(ProtocolVersion version)
      throws MalformedPacket {
    try (var unpaced = new OneLoop(new OneLoop.Options(500, false, 1_000, 0))) {
      var client = unpaced.connect("c", version, false, Properties.NONE);
      Subscription subscription = client.subscribe("t", 1);

      IntStream.range(0, 600).forEach(_ -> offer(subscription, "a", 1));

      assertThat(client.received()).hasSize(500);
    }
  }

  @Test
  void topic_aliases_towards_the_client_can_be_turned_off() throws MalformedPacket {
    try (var other = new OneLoop(new OneLoop.Options(100, true, 2, 0))) {
      Properties connect = Properties.builder().add(Property.TOPIC_ALIAS_MAXIMUM, 5).build();
      var client = other.connect("c", ProtocolVersion.MQTT_5, false, connect);
      Subscription subscription = client.subscribe("t", 0);

      offer(subscription, "a", 0);
      offer(subscription, "b", 0);

      assertThat(client.received())
          .map(Packet.Publish.class::cast)
          .hasSize(2)
          .allMatch(publish -> publish.topic().equals("t"))
          .noneMatch(publish -> publish.properties().has(Property.TOPIC_ALIAS));
    }
  }

  @ParameterizedTest
  @CsvSource({"1000000, 70", "1000, 20"})
  void a_receive_maximum_applies_without_pacing_while_there_is_memory_for_windows(
      long memoryBytes, int expected) throws MalformedPacket {
    try (var other = new OneLoop(null, memoryBytes)) {
      var client = other.connect("c", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(100));
      Subscription subscription = client.subscribe("t", 1);

      IntStream.range(0, 70).forEach(_ -> offer(subscription, "a", 1));

      assertThat(client.received()).hasSize(expected);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"nodered1 | [q2 [7], q0 [8]]", "other | [q2 [7, 8, 7]]"})
  void overlapping_subscriptions_get_one_copy_or_one_for_each_identifier(String id, String expected)
      throws MalformedPacket {
    var client = node.connect(id);
    for (int[] qosAndId : new int[][] {{1, 7}, {0, 8}, {2, 7}}) {
      var options =
          new StoredSubscription(
              SubscriptionFilter.parse("t"), qosAndId[0], false, false, 0, qosAndId[1]);
      client.outbound.merge(1, new Subscription(client.outbound, options));
    }

    client.outbound.offerMerged(client.outbound.deliveryOf(OneLoop.message("a", 2, 0)));

    assertThat(copies(client)).hasToString(expected);
  }

  @Test
  void an_entry_with_several_identifiers_reaches_each_input_of_node_red() throws MalformedPacket {
    var client = node.connect("nodered1", ProtocolVersion.MQTT_5, true, Properties.NONE);

    client.outbound.onQueued(
        0, new QueueEntry(0, OneLoop.message("a", 1, 0), 1, false, new int[] {7, 8}, false));

    assertThat(copies(client)).containsExactly("q0 [8]", "q1 [7]");
  }

  private static List<String> copies(OneLoop.Connected client) throws MalformedPacket {
    return client.received().stream()
        .map(Packet.Publish.class::cast)
        .map(
            publish ->
                "q"
                    + publish.qos()
                    + " "
                    + publish.properties().entries().stream().map(Properties.Entry::value).toList())
        .toList();
  }

  @Test
  void an_entry_that_the_store_does_not_renumber_waits_until_the_store_has_freed_its_id()
      throws MalformedPacket {
    var client = node.connect("subscriber", ProtocolVersion.MQTT_5, true, Properties.NONE);
    QueueEntry late = OneLoop.entry(Window.IDS, OneLoop.message("b", 1, 0));
    client.outbound.onQueued(0, OneLoop.entry(0, OneLoop.message("a", 1, 0)));
    client.outbound.onQueued(0, late);
    assertThat(node.lane.commands()).singleElement().isInstanceOf(Command.Renumber.class);

    node.lane.answer(
        new Outcome.Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, DropReason.NOT_RECORDED, ""));
    client.outbound.acks().onPuback(1);
    assertThat(client.payloads()).containsExactly("a");
    assertThat(node.lane.hasReads()).isFalse();

    node.lane.answer(Outcome.DONE);
    node.lane.answerRead(List.of(late));
    assertThat(client.payloads()).containsExactly("b");
  }

  @Test
  void a_repeated_pubrec_waits_for_its_message_to_be_sent_again() throws MalformedPacket {
    var client = node.connect("subscriber", ProtocolVersion.MQTT_5, true, Properties.NONE);
    client.outbound.open(
        new Outcome.Claimed(1, true, List.of(), 0, 30, 30, Map.of(), new BitSet(), false));

    client.outbound.acks().onPubrec(25, 0);

    assertThat(client.received()).isEmpty();
  }

  @Test
  void a_client_is_stalled_when_all_its_in_flight_slots_have_waited_for_30_seconds()
      throws MalformedPacket {
    var client = connect(OneLoop.receiveMaximum(1));
    offer(client.subscribe("t", 1), "a", 1);
    assertThat(client.outbound.flow().isStalled()).isFalse();

    node.advanceTime(30_000);

    assertThat(client.outbound.flow().isStalled()).isTrue();
  }
}
