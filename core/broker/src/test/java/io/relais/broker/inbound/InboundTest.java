package io.relais.broker.inbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.FakeConnection;
import io.relais.broker.OneLoop;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.client.PauseReason;
import io.relais.broker.count.Counter;
import io.relais.broker.settings.TopicOptions;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.PublishView;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Sender;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InboundTest {
  private static final Outcome STORED = new Outcome.Appended(0, false, List.of());
  private static final Outcome FULL =
      new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.STORE_FULL, "full");

  /// Defers each publish decision until the test completes it.
  private static final class SlowPolicy implements Policy {
    final ArrayDeque<Consumer<Verdict>> pending = new ArrayDeque<>();

    @Override
    public Verdict mayConnect(Client client, Consumer<Verdict> later) {
      return Verdict.ALLOW;
    }

    @Override
    public Verdict mayPublish(
        Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
      pending.add(later);
      return Verdict.LATER;
    }

    @Override
    public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
      return Verdict.ALLOW;
    }
  }

  private final OneLoop node = new OneLoop();
  private final OneLoop.Connected publisher = node.connect("publisher");
  private final OneLoop.Connected subscriber = node.connect("subscriber");
  private final Inbound inbound = publisher.inboundOnSingleNode();

  @BeforeEach
  void subscribe() throws MalformedPacket {
    subscriber.subscribe("t", 0);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static Packet plain(int qos, int packetId, String payload) {
    return new Packet.Publish(
        false, qos, false, "t", packetId, Properties.NONE, payload.getBytes(UTF_8));
  }

  private static Packet retained(int qos, int packetId, String payload) {
    return new Packet.Publish(
        false, qos, true, "t", packetId, Properties.NONE, payload.getBytes(UTF_8));
  }

  private static void publish(Inbound to, Packet packet) throws MalformedPacket {
    publish(to, packet, ProtocolVersion.MQTT_5);
  }

  private static void publish(Inbound to, Packet packet, ProtocolVersion version)
      throws MalformedPacket {
    byte[] bytes = new byte[PacketEncoder.size(packet, version)];
    PacketEncoder.write(packet, version, bytes, 0);
    var view = new PublishView();
    PacketDecoder.publish(version, Sender.CLIENT, bytes, 0, bytes.length, view);
    to.accept(view);
    Arrays.fill(bytes, (byte) 0); // the loop reuses its input buffer
  }

  private static Packet puback(int packetId, ReasonCode reason) {
    return new Packet.Puback(packetId, reason, Properties.NONE);
  }

  private SlowPolicy useSlowPolicy() {
    var policy = new SlowPolicy();
    node.rules.policy().set(policy);
    publisher.session.onPolicy();
    inbound.onPolicy();
    return policy;
  }

  @Test
  void a_message_for_transient_subscribers_bypasses_the_store() throws MalformedPacket {
    publish(inbound, plain(1, 7, "a"));

    assertThat(subscriber.payloads()).containsExactly("a");
    assertThat(publisher.received()).containsExactly(puback(7, ReasonCode.SUCCESS));
    assertThat(node.lane.commands()).isEmpty();
  }

  @Test
  void puback_reports_no_matching_subscribers() throws MalformedPacket {
    publish(inbound, new Packet.Publish(false, 1, false, "other", 7, Properties.NONE, new byte[0]));

    assertThat(publisher.received()).containsExactly(puback(7, ReasonCode.NO_MATCHING_SUBSCRIBERS));
  }

  @Test
  void acknowledgements_wait_for_the_store_and_keep_their_order() throws MalformedPacket {
    publish(inbound, retained(1, 1, "a"));
    publish(inbound, plain(1, 2, "b"));
    assertThat(subscriber.payloads()).containsExactly("a", "b");
    assertThat(publisher.received()).isEmpty();

    node.lane.answer(STORED);

    assertThat(publisher.received())
        .containsExactly(puback(1, ReasonCode.SUCCESS), puback(2, ReasonCode.SUCCESS));
  }

  @Test
  void near_a_limit_subscribers_do_not_get_a_refused_message_that_mqtt_3_will_resend()
      throws MalformedPacket {
    node.lane.isNearLimit = true;
    var old = node.connect("old", ProtocolVersion.MQTT_3_1_1, false, Properties.NONE);
    publish(old.inboundOnSingleNode(), retained(1, 1, "a"), ProtocolVersion.MQTT_3_1_1);

    node.lane.answer(FULL);
    node.flushApplied();

    assertThat(old.connection.endedWith).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    assertThat(subscriber.payloads()).isEmpty();
  }

  @Test
  void a_message_that_waits_for_the_store_near_a_limit_is_not_overtaken() throws MalformedPacket {
    ProtocolVersion version = ProtocolVersion.MQTT_3_1_1;
    Inbound old = node.connect("old", version, false, Properties.NONE).inboundOnSingleNode();
    node.lane.isNearLimit = true;
    publish(old, retained(1, 1, "a"), version);
    node.lane.isNearLimit = false;
    publish(old, retained(1, 2, "b"), version);
    publish(old, plain(1, 3, "c"), version);
    publish(old, plain(0, 0, "d"), version);
    assertThat(subscriber.payloads()).isEmpty();

    List.of(STORED, STORED, STORED).forEach(node.lane::answer);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void qos_2_reaches_subscribers_after_the_store_and_is_not_overtaken() throws MalformedPacket {
    publish(inbound, retained(2, 1, "a"));
    publish(inbound, plain(2, 2, "b"));
    assertThat(subscriber.payloads()).isEmpty();

    node.lane.answer(STORED);
    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("a", "b");
  }

  @Test
  void qos_2_is_acknowledged_only_after_its_delivery() throws MalformedPacket {
    publish(inbound, retained(2, 1, "a"));

    node.lane.answer(STORED);
    assertThat(publisher.received()).isEmpty();
    node.flushApplied();
    assertThat(publisher.received())
        .containsExactly(new Packet.Pubrec(1, ReasonCode.SUCCESS, Properties.NONE));

    publish(inbound, plain(2, 2, "b"));
    assertThat(node.lane.commands()).as("the next message needs no store").isEmpty();
  }

  @Test
  void a_retained_value_is_repeated_after_an_older_one_that_waited_for_the_store()
      throws MalformedPacket {
    Inbound other = node.connect("other").inboundOnSingleNode();
    publish(inbound, retained(2, 1, "old"));
    publish(other, retained(0, 0, "newer"));
    publish(other, retained(1, 1, "newest"));
    assertThat(subscriber.payloads()).containsExactly("newer", "newest");

    node.lane.answer(STORED);
    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("old", "newest");
  }

  @Test
  void no_retained_value_is_repeated_if_the_one_that_waited_for_the_store_is_the_newest()
      throws MalformedPacket {
    Inbound other = node.connect("other").inboundOnSingleNode();
    publish(inbound, retained(2, 1, "first"));
    publish(other, retained(0, 0, "second"));
    publish(inbound, retained(2, 2, "third"));
    assertThat(subscriber.payloads()).containsExactly("second");

    node.lane.answer(STORED);
    node.lane.answer(STORED);
    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("first", "third");
  }

  @Test
  void a_retained_value_that_the_store_has_is_not_repeated_later() throws MalformedPacket {
    publish(inbound, retained(0, 0, "first"));
    assertThat(subscriber.payloads()).containsExactly("first");
    node.lane.answer(STORED);

    publish(inbound, retained(2, 1, "second"));
    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("second");
  }

  @Test
  void qos_2_that_the_store_already_has_is_not_delivered_again() throws MalformedPacket {
    publish(inbound, retained(2, 1, "a"));

    node.lane.answer(new Outcome.Appended(0, true, List.of()));
    node.flushApplied();

    assertThat(subscriber.payloads()).isEmpty();
    assertThat(publisher.received())
        .containsExactly(new Packet.Pubrec(1, ReasonCode.SUCCESS, Properties.NONE));
  }

  @Test
  void a_qos_2_packet_id_can_be_reused_only_after_pubrel() throws MalformedPacket {
    publish(inbound, plain(2, 1, "a"));

    publish(inbound, plain(2, 1, "repeated"));
    inbound.onPubrel(1);
    publish(inbound, plain(2, 1, "b"));

    assertThat(subscriber.payloads()).containsExactly("a", "b");
  }

  @Test
  void a_refusal_by_the_store_is_reported_and_counted() throws MalformedPacket {
    publish(inbound, retained(1, 1, "a"));

    node.lane.answer(FULL);

    assertThat(publisher.received())
        .singleElement()
        .isInstanceOfSatisfying(
            Packet.Puback.class,
            ack -> assertThat(ack.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED));
    assertThat(node.count(Counter.DROPPED_STORE_FULL)).isEqualTo(1);
  }

  @Test
  void a_refusal_by_the_store_disconnects_an_mqtt_3_1_1_client() throws MalformedPacket {
    var old = node.connect("old", ProtocolVersion.MQTT_3_1_1, false, Properties.NONE);
    publish(old.inboundOnSingleNode(), retained(1, 1, "a"), ProtocolVersion.MQTT_3_1_1);

    node.lane.answer(FULL);

    assertThat(old.received()).isEmpty();
    assertThat(old.connection.endedWith).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
  }

  @Test
  void an_mqtt_3_1_1_client_gets_earlier_acknowledgements_before_a_refusal_disconnects_it()
      throws MalformedPacket {
    var old = node.connect("old", ProtocolVersion.MQTT_3_1_1, false, Properties.NONE);
    Inbound fromOld = old.inboundOnSingleNode();
    publish(fromOld, retained(2, 1, "a"), ProtocolVersion.MQTT_3_1_1);
    publish(
        fromOld,
        new Packet.Publish(false, 1, true, "other", 2, Properties.NONE, new byte[1]),
        ProtocolVersion.MQTT_3_1_1);

    node.lane.answer(STORED);
    node.lane.answer(FULL);
    assertThat(old.connection.endedWith).isNull();
    node.flushApplied();

    assertThat(old.received())
        .containsExactly(new Packet.Pubrec(1, ReasonCode.SUCCESS, Properties.NONE));
    assertThat(old.connection.endedWith).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
  }

  @Test
  void a_burst_beyond_the_receive_maximum_pauses_reading_until_the_store_has_caught_up()
      throws MalformedPacket {
    for (int id = 1; id <= OneLoop.RECEIVE_MAXIMUM; id++) {
      publish(inbound, retained(1, id, "a"));
    }
    assertThat(publisher.connection.pauses).isEmpty();

    publish(inbound, retained(1, 9, "b"));
    assertThat(publisher.connection.pauses).containsExactly(PauseReason.ACKS);

    while (!node.lane.commands().isEmpty()) {
      node.lane.answer(STORED);
    }
    assertThat(publisher.connection.pauses).isEmpty();
    assertThat(publisher.received()).hasSize(OneLoop.RECEIVE_MAXIMUM + 1);
  }

  @Test
  void only_unreleased_qos_2_messages_count_towards_a_disconnect() throws MalformedPacket {
    for (int id = 1; id < OneLoop.RECEIVE_MAXIMUM; id++) {
      publish(inbound, plain(2, id, "a"));
    }
    publish(inbound, retained(1, 7, "a"));
    publish(inbound, plain(2, 8, "a"));

    assertThatThrownBy(() -> publish(inbound, plain(2, 9, "b")))
        .isInstanceOfSatisfying(
            MalformedPacket.class,
            e -> assertThat(e.reason()).isEqualTo(ReasonCode.RECEIVE_MAXIMUM_EXCEEDED));
  }

  @Test
  void a_payload_above_the_limit_is_a_protocol_error() throws MalformedPacket {
    String largest = "x".repeat(FakeConnection.PAYLOAD_BYTES_MAX);
    publish(inbound, plain(0, 0, largest));

    assertThatThrownBy(() -> publish(inbound, plain(0, 0, largest + "x")))
        .isInstanceOfSatisfying(
            MalformedPacket.class,
            e -> assertThat(e.reason()).isEqualTo(ReasonCode.PACKET_TOO_LARGE));
    assertThat(subscriber.payloads()).containsExactly(largest);
    assertThat(node.count(Counter.PUBLISH_REFUSED)).isEqualTo(1);
  }

  @Test
  void the_connection_pauses_until_the_policy_allows_the_message() throws MalformedPacket {
    SlowPolicy policy = useSlowPolicy();
    publish(inbound, plain(0, 0, "a"));
    assertThat(subscriber.payloads()).isEmpty();
    assertThat(publisher.connection.pauses).containsExactly(PauseReason.POLICY);

    policy.pending.remove().accept(Policy.Verdict.ALLOW);

    assertThat(subscriber.payloads()).containsExactly("a");
    assertThat(publisher.connection.pauses).isEmpty();
  }

  @Test
  void the_verdict_of_a_replaced_policy_is_ignored() throws MalformedPacket {
    SlowPolicy before = useSlowPolicy();
    publish(inbound, plain(1, 1, "a"));
    SlowPolicy now = useSlowPolicy();

    before.pending.remove().accept(Policy.Verdict.ALLOW);
    node.runTasks();
    now.pending.remove().accept(Policy.Verdict.DENY);

    assertThat(subscriber.payloads()).isEmpty();
    assertThat(publisher.received())
        .singleElement()
        .isInstanceOfSatisfying(
            Packet.Puback.class,
            ack -> assertThat(ack.reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED));
  }

  @Test
  void in_a_cluster_qos_1_goes_through_the_log_while_subscribers_may_be_unknown()
      throws MalformedPacket {
    Inbound clustered = publisher.inboundInCluster();
    publish(clustered, plain(1, 1, "a"));
    assertThat(subscriber.payloads()).isEmpty();
    assertThat(publisher.received()).isEmpty();

    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("a");
    assertThat(publisher.received()).containsExactly(puback(1, ReasonCode.SUCCESS));
  }

  @Test
  void in_a_cluster_qos_0_goes_through_the_log_only_behind_earlier_messages()
      throws MalformedPacket {
    Inbound clustered = publisher.inboundInCluster();
    publish(clustered, retained(0, 0, "a"));
    publish(clustered, plain(0, 0, "b"));
    assertThat(subscriber.payloads()).isEmpty();
    node.lane.answer(STORED);
    node.lane.answer(STORED);
    node.flushApplied();
    node.runTasks();

    publish(clustered, plain(0, 0, "c"));

    assertThat(subscriber.payloads()).containsExactly("a", "b", "c");
    assertThat(node.lane.commands()).isEmpty();
  }

  @Test
  void a_failed_policy_ends_the_connection_after_the_earlier_acknowledgements()
      throws MalformedPacket {
    publish(inbound, retained(1, 1, "a"));
    SlowPolicy policy = useSlowPolicy();
    publish(inbound, plain(1, 2, "b"));
    policy.pending.remove().accept(Policy.Verdict.FAILED);
    node.runTasks();
    assertThat(publisher.connection.endedWith).isNull();
    assertThat(publisher.connection.pauses).isNotEmpty();

    node.lane.answer(STORED);

    assertThat(publisher.received()).containsExactly(puback(1, ReasonCode.SUCCESS));
    assertThat(publisher.connection.endedWith).isEqualTo(ReasonCode.SERVER_BUSY);
  }

  private void upgradeAndStamp() {
    node.topicOptions.set(
        List.of(new TopicOptions("t", true, Duration.ofMinutes(1), true, List.of(), List.of())));
  }

  private List<Message> submittedMessages() {
    return node.lane.commands().stream()
        .map(append -> ((Command.Append) append).message())
        .toList();
  }

  @Test
  void an_upgraded_message_is_stored_with_qos_1_and_is_not_acknowledged() throws MalformedPacket {
    upgradeAndStamp();
    publish(inbound, retained(0, 0, "a"));
    assertThat(submittedMessages()).extracting(Message::qos).containsExactly(1);

    node.lane.answer(STORED);
    node.flushApplied();

    assertThat(subscriber.payloads()).containsExactly("a");
    assertThat(publisher.received()).isEmpty();
  }

  @Test
  void refused_upgrades_are_delivered_once_at_qos_0_before_later_messages() throws MalformedPacket {
    upgradeAndStamp();
    publish(inbound, retained(0, 0, "a"));
    publish(inbound, retained(0, 0, "b"));

    node.lane.answer(FULL);
    assertThat(publisher.connection.pauses).containsExactly(PauseReason.UPGRADE);
    node.lane.answer(FULL);

    assertThat(subscriber.payloads()).containsExactly("a", "b");
    assertThat(submittedMessages()).extracting(Message::qos).containsExactly(0, 0);
    assertThat(publisher.connection.pauses).isEmpty();
    assertThat(publisher.received()).isEmpty();
    assertThat(node.count(Counter.PUBLISH_NOT_UPGRADED)).isEqualTo(2);
    assertThat(node.count(Counter.DROPPED_STORE_FULL)).isZero();
  }

  @Test
  void an_upgraded_message_outlives_the_move_of_its_session_unless_it_is_retained()
      throws MalformedPacket {
    upgradeAndStamp();
    publisher.session.onClaimed(7);
    Inbound inCluster = publisher.inboundInCluster();

    publish(inCluster, retained(0, 0, "a"));
    publish(inCluster, plain(0, 0, "b"));

    assertThat(node.lane.commands())
        .extracting(append -> ((Command.Append) append).epoch())
        .containsExactly(7L, 0L);
  }

  @Test
  void a_session_ends_only_after_its_upgraded_messages_are_settled() throws MalformedPacket {
    upgradeAndStamp();
    publish(inbound, retained(0, 0, "a"));
    var hasEnded = new AtomicBoolean();

    inbound.end(() -> hasEnded.set(true));
    assertThat(hasEnded).isFalse();
    node.lane.answer(FULL);

    assertThat(hasEnded).isTrue();
    assertThat(subscriber.payloads()).containsExactly("a");
  }

  @Test
  void a_message_that_its_tenant_has_no_room_for_holds_up_no_later_message_in_a_cluster() {
    ClusterPaths paths = publisher.pathsInCluster();

    assertThat(paths.needsAnswer(1, publisher.route("t"), true, true)).isTrue();

    assertThat(paths.hasWrites()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void without_a_majority_upgraded_messages_are_delivered_before_later_ones_and_only_once(
      boolean isAccepted) throws MalformedPacket {
    upgradeAndStamp();
    Inbound inCluster = publisher.inboundInCluster();
    publish(inCluster, retained(0, 0, "a"));

    inCluster.onSilentStore();
    assertThat(subscriber.payloads()).containsExactly("a");
    node.lane.answer(isAccepted ? STORED : FULL);
    node.flushApplied();

    assertThat(subscriber.payloads()).isEmpty();
    assertThat(node.count(Counter.PUBLISH_NOT_UPGRADED)).isEqualTo(isAccepted ? 0 : 1);
  }
}
