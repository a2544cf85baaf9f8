package io.relais.plugins.bridge;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.loader.Configured;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.rules.Failures;
import io.relais.runtime.ManualClock;
import io.relais.storage.SetAsideLists;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests [Outflow] by simulating the local session, the remote broker, and the thread that connects
/// them. The topic of each message is a number. The remote broker refuses negative numbers, unless
/// a test says otherwise.
class OutflowTest {
  private static final int WINDOW = 20;

  private final class FakeLink implements Link {
    final ArrayDeque<Packet> packets = new ArrayDeque<>();
    final Map<Property, Integer> limits = new HashMap<>();
    @Nullable String failure;
    long count;

    @Override
    public String name() {
      return "there";
    }

    @Override
    public ProtocolVersion version() {
      return version;
    }

    @Override
    public int limit(Property property, int absent) {
      return limits.getOrDefault(property, absent);
    }

    @Override
    public long send(Packet packet) {
      packets.add(packet);
      return ++count;
    }

    @Override
    public boolean hasLeft(long number) {
      return number <= count - packets.size();
    }

    @Override
    public boolean awaitRoom() {
      return true;
    }

    @Override
    public void fail(String reason) {
      failure = reason;
    }
  }

  /// Stores each message at once, unless the store is full.
  private static final class FakeSetAside implements Outflow.SetAside {
    final List<String> stored = new ArrayList<>();
    final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    final Set<Integer> outdated = new HashSet<>();
    boolean isFull;

    @Override
    public void add(Packet.Publish message, String reason, Runnable onStored) {
      waiting.add(
          () -> {
            stored.add(message.topic() + ": " + reason);
            onStored.run();
          });
      store();
    }

    void store() {
      while (!isFull && !waiting.isEmpty()) {
        waiting.remove().run();
      }
    }

    @Override
    public boolean isStillRetained(Packet.Publish message) {
      return !outdated.contains(number(message));
    }

    @Override
    public @Nullable String problem() {
      return waiting.isEmpty() ? null : "no room";
    }
  }

  private final FakeSetAside setAside = new FakeSetAside();
  private final ManualClock clock = new ManualClock();
  private final Bridge defaults =
      (Bridge)
          requireNonNull(
                  Configured.load("bridges.b", "url=mqtts://localhost topics.0.filter=#")
                      .configuration()
                      .bridges()
                      .get("b"))
              .connector();
  private final Failures failures = new Failures(clock);
  private final BrokerQuirks quirks = new BrokerQuirks("b", clock);
  private final FakeLink local = new FakeLink();
  private final FakeLink remote = new FakeLink();
  private final TreeMap<Integer, Packet.Publish> session = new TreeMap<>(); // keyed by packet ID
  private final Set<Integer> offered = new HashSet<>();
  private final List<Packet.Publish> accepted = new ArrayList<>();
  private final List<Integer> rejected = new ArrayList<>();
  private final List<Integer> skipped = new ArrayList<>();
  private ProtocolVersion version = MQTT_5;
  private Function<Packet.Publish, ReasonCode> responder =
      message -> number(message) < 0 ? ReasonCode.NOT_AUTHORIZED : ReasonCode.SUCCESS;
  private Predicate<Packet.Publish> hangsUp = _ -> false;
  private boolean hangsUpAfterRefusal;
  private int rate;
  private int lastId;
  private int lastOffered;
  private int sent;
  private int hangUps;
  private int pauses; // hang-ups after which the bridge does not reconnect at once
  private Outflow flow;

  OutflowTest() {
    connect();
  }

  private void connect() {
    remote.packets.clear();
    offered.clear();
    lastOffered = 0;
    var bridge =
        new Bridge(
            defaults.remote(),
            version,
            null,
            false,
            true,
            60,
            WINDOW,
            1 << 20,
            null,
            true,
            rate,
            null,
            true,
            List.of(),
            List.of(),
            clock);
    var counters =
        new Outflow.Counters(
            () -> sent++,
            (message, _) -> rejected.add(number(message)),
            (message, _) -> skipped.add(number(message)),
            failures);
    flow = new Outflow(local, remote, bridge, WINDOW, quirks, counters, setAside);
    flow.setPaused(false);
  }

  private void publish(int from, int below) {
    IntStream.range(from, below).forEach(n -> publish(n, 1, false));
  }

  private void publish(int number, int qos, boolean retain) {
    lastId++;
    session.put(
        lastId,
        new Packet.Publish(false, qos, retain, "" + number, lastId, Properties.NONE, new byte[0]));
  }

  private void readAcknowledgements() {
    while (!local.packets.isEmpty()) {
      Packet packet = local.packets.remove();
      switch (packet) {
        case Packet.Puback ack -> {
          assertThat(session.remove(ack.packetId())).isNotNull();
          offered.remove(ack.packetId());
        }
        case Packet.Pubrec ack -> {
          assertThat(session.remove(ack.packetId())).isNotNull();
          flow.onRelease(ack.packetId());
        }
        case Packet.Pubcomp ack -> offered.remove(ack.packetId());
        default -> throw new AssertionError(packet);
      }
    }
  }

  private void playSession() throws InterruptedException {
    readAcknowledgements();
    while ((quirks.usesLargeWindow || offered.size() < WINDOW)
        && session.higherKey(lastOffered) != null) {
      int id = session.higherKey(lastOffered);
      lastOffered = id;
      offered.add(id);
      flow.offer(requireNonNull(session.get(id)), requireNonNull(session.get(id)));
    }
  }

  private void playBroker(Packet packet) {
    switch (packet) {
      case Packet.Publish message when hangsUp.test(message) -> hangUp();
      case Packet.Publish message -> {
        ReasonCode reason = responder.apply(message);
        if (!reason.isError()) {
          accepted.add(message);
        }
        flow.onAnswer(message.packetId(), reason, Properties.NONE);
        if (reason.isError() && hangsUpAfterRefusal) {
          hangUp();
        }
      }
      case Packet.Pubrel release -> flow.onComplete(release.packetId());
      default -> throw new AssertionError(packet);
    }
  }

  private void hangUp() {
    assertThat(++hangUps).as("hang-ups").isLessThan(1_000);
    pauses += flow.onHangUp(null) ? 0 : 1;
    readAcknowledgements();
    connect();
  }

  private void run(int seconds) throws InterruptedException {
    for (int i = 0; i < 10 * seconds; i++) {
      playSession();
      while (!remote.packets.isEmpty()) {
        Packet packet = remote.packets.remove();
        assertThat(remote.count).as("packets").isLessThan(10_000);
        playBroker(packet);
        playSession();
      }
      clock.advance(Duration.ofMillis(100));
      tick();
      if (flow.needsOtherWindow()) {
        quirks.usesLargeWindow = !quirks.usesLargeWindow;
        connect();
      }
    }
  }

  private @Nullable String tick() {
    return flow.tick(60_000);
  }

  private static int number(Packet.Publish message) {
    return Integer.parseInt(message.topic());
  }

  private void assertDelivered(int below) {
    assertThat(accepted)
        .map(OutflowTest::number)
        .isEqualTo(IntStream.range(0, below).boxed().toList());
    assertThat(sent).isEqualTo(below);
    assertThat(session).isEmpty();
    assertThat(tick()).isNull();
  }

  @Test
  void a_whole_window_is_in_flight_and_each_acknowledgement_releases_another_message()
      throws Exception {
    quirks.usesLargeWindow = true;
    publish(0, 50);
    playSession();
    assertThat(remote.packets).hasSize(WINDOW);
    assertThat(local.packets).isEmpty();
    assertThat(flow.hasRoom()).isFalse();
    playBroker(remote.packets.remove());
    assertThat(remote.packets).hasSize(WINDOW);
    assertThat(local.packets).containsExactly(Flow.acknowledgement(1, 1));
  }

  @Test
  void refused_messages_among_good_ones_cost_one_more_try_and_no_pause() throws Exception {
    for (int n = 0; n < 1_000; n += 10) {
      publish(-1, 0);
      publish(n, n + 10);
    }
    run(1);
    assertDelivered(1_000);
    assertThat(rejected).hasSize(100);
    assertThat(remote.count).isEqualTo(1_200);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_valid_message_queued_behind_many_refused_ones_is_delivered(int qos) throws Exception {
    IntStream.range(-1_100, 1).forEach(n -> publish(n, qos, false));
    run(1);
    assertDelivered(1);
    assertThat(rejected).hasSize(1_100);
  }

  @Test
  void a_backlog_survives_a_wrong_acl_and_its_first_message_can_be_skipped() throws Exception {
    responder = _ -> ReasonCode.NOT_AUTHORIZED;
    publish(-1, 500);
    run(2);
    assertThat(tick()).isNull();
    long before = remote.count;
    run(10);
    assertThat(remote.count - before).isLessThanOrEqualTo(20);
    assertThat(tick()).isEqualTo("there refused it: not authorized; its topic is -1");
    assertThat(failures.skip(1)).isTrue();
    run(1);
    responder = _ -> ReasonCode.SUCCESS;
    run(2);
    assertDelivered(500);
    assertThat(skipped).containsExactly(-1);
    assertThat(rejected).isEmpty();
  }

  @Test
  void a_message_over_the_quota_is_retried_each_second_and_at_most_a_window_overtakes_it()
      throws Exception {
    responder = message -> number(message) == 0 ? ReasonCode.QUOTA_EXCEEDED : ReasonCode.SUCCESS;
    publish(0, 100);
    run(10);
    assertThat(accepted).hasSize(WINDOW - 1);
    assertThat(remote.count).isEqualTo(WINDOW + 10);
    assertThat(tick()).contains("has no room");
    responder = _ -> ReasonCode.SUCCESS;
    run(1);
    assertThat(accepted).hasSize(100);
  }

  @Test
  void messages_that_cause_a_disconnect_are_retried_rarely_and_set_aside_after_a_good_one()
      throws Exception {
    version = MQTT_3_1_1;
    hangsUp = message -> number(message) < 0;
    publish(-2, 0);
    run(29);
    assertThat(hangUps).isEqualTo(6);
    assertThat(tick()).contains("closes the connection");
    run(29);
    assertThat(hangUps).isEqualTo(7);
    publish(0, 1);
    run(1);
    assertDelivered(1);
    assertThat(rejected).containsExactly(-2, -1);
  }

  private void publishToTwoDeniedTopics() {
    hangsUpAfterRefusal = true;
    IntStream.range(0, 1_500).forEach(_ -> publish(-2, 0));
  }

  @Test
  void a_broker_that_disconnects_after_each_denial_gets_one_message_per_topic() throws Exception {
    publishToTwoDeniedTopics();
    run(10);
    assertThat(tick()).isEqualTo("there refused it: not authorized; its topic is -2");
    assertThat(rejected).isEmpty();

    publish(0, 1);
    run(1);

    assertDelivered(1);
    assertThat(setAside.stored).hasSize(3_000).allMatch(entry -> entry.endsWith("not authorized"));
    assertThat(hangUps).isLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void many_denied_topics_cost_one_connection_each_and_no_pause(boolean areMixed) throws Exception {
    hangsUpAfterRefusal = true;
    int allowed = 0;
    for (int i = 0; i < 3_000; i++) {
      publish(-1 - i % 30, 1, false);
      if (areMixed || i == 2_999) {
        publish(allowed++, 1, false);
      }
    }

    run(5);

    assertDelivered(allowed);
    assertThat(setAside.stored).hasSize(3_000);
    assertThat(hangUps).isEqualTo(30);
    assertThat(pauses).isZero();
  }

  @Test
  void a_retry_tries_a_denied_topic_again() throws Exception {
    hangsUpAfterRefusal = true;
    publish(-1, 1);
    run(3);
    responder = _ -> ReasonCode.SUCCESS;

    retry(-1, false);
    run(1);

    assertThat(accepted).map(OutflowTest::number).containsExactly(0, -1);
  }

  @Test
  void a_refused_retained_message_does_not_replace_a_newer_value_of_the_remote_broker()
      throws Exception {
    publish(-1, 1, true);
    playSession();
    playBroker(remote.packets.remove());

    flow.onIncoming(new Packet.Publish(false, 1, true, "-1", 1, Properties.NONE, new byte[1]));
    responder = _ -> ReasonCode.SUCCESS;
    run(2);

    assertThat(accepted).map(Packet.Publish::retain).containsExactly(false);
  }

  @Test
  void denied_messages_that_were_never_sent_arrive_in_order_after_the_repair() throws Exception {
    publishToTwoDeniedTopics();
    run(10);

    responder = _ -> ReasonCode.SUCCESS;
    run(30);

    assertThat(accepted).map(Packet.Publish::packetId).hasSize(3_000).isSorted();
    assertThat(rejected).isEmpty();
  }

  @Test
  void a_retry_that_is_denied_with_disconnects_causes_no_pause() throws Exception {
    hangsUpAfterRefusal = true;
    IntStream.range(0, 1_000).forEach(_ -> retry(-1, false));

    run(10);

    assertThat(setAside.stored).hasSize(1_000);
    assertThat(hangUps).isOne();
    assertThat(pauses).isZero();
  }

  @ParameterizedTest
  @CsvSource({"MQTT_5, 0", "MQTT_3_1_1, 9"})
  void messages_are_downgraded_for_a_broker_without_retain_and_qos_2(
      ProtocolVersion protocolVersion, int expectedHangUps) throws Exception {
    version = protocolVersion;
    if (version.isV5()) {
      remote.limits.putAll(Map.of(Property.MAXIMUM_QOS, 1, Property.RETAIN_AVAILABLE, 0));
    }
    hangsUp = message -> message.retain() || message.qos() == 2;
    publish(0, 2, true);
    run(1);
    assertDelivered(1);
    assertThat(hangUps).isEqualTo(expectedHangUps);
  }

  @Test
  void an_overtaken_retained_message_does_not_replace_the_newer_value() throws Exception {
    responder =
        message ->
            message.packetId() == 1 && accepted.isEmpty()
                ? ReasonCode.NOT_AUTHORIZED
                : ReasonCode.SUCCESS;
    publish(0, 1, true);
    publish(0, 1, true);
    run(1);
    assertThat(accepted)
        .map(message -> message.packetId() + " " + message.retain())
        .containsExactly("2 true", "1 false");
  }

  @Test
  void an_overtaken_retained_message_stays_outdated_on_the_next_connection() throws Exception {
    hangsUpAfterRefusal = true;
    publish(-1, 0);
    publish(-2, 1, true);
    run(1);

    responder = message -> number(message) == -1 ? ReasonCode.NOT_AUTHORIZED : ReasonCode.SUCCESS;
    setAside.outdated.add(-2);
    clock.advance(Duration.ofSeconds(290));
    run(20); // the next try of -1 costs a connection, and then the denial of -2 expires
    publish(-2, 1, true);
    run(1);

    assertThat(accepted)
        .map(message -> message.packetId() + " " + message.retain())
        .containsExactly("3 true", "2 false");
  }

  @Test
  void messages_that_cannot_be_set_aside_do_not_fill_the_window() throws Exception {
    setAside.isFull = true;
    for (int n = 0; n < 100; n++) {
      publish(-1, 0);
      publish(n, n + 1);
    }

    run(5);

    assertThat(accepted).hasSize(100);
    assertThat(session).hasSize(100);
  }

  @Test
  void a_denied_retry_that_cannot_be_set_aside_does_not_reconnect_again_and_again()
      throws Exception {
    hangsUpAfterRefusal = true;
    setAside.isFull = true;
    retry(-1, false);

    run(20);

    assertThat(hangUps).isOne();
  }

  @Test
  void a_refused_message_stays_in_the_session_until_it_is_set_aside() throws Exception {
    setAside.isFull = true;
    publish(-1, 1);
    run(3);
    assertThat(session.keySet()).containsExactly(1);
    assertThat(tick()).isEqualTo("no room");

    setAside.isFull = false;
    setAside.store();
    run(1);

    assertThat(session).isEmpty();
    assertThat(setAside.stored).singleElement().asString().startsWith("-1: there refused it");
  }

  @Test
  void a_message_that_cannot_be_forwarded_is_set_aside_unless_it_has_qos_0() {
    publish(0, 0, false);
    publish(1, 1, false);

    session.values().forEach(message -> flow.giveUp(message, "too large"));

    assertThat(rejected).containsExactly(0, 1);
    assertThat(setAside.stored).containsExactly("1: too large");
  }

  private void retry(int number, boolean retain) {
    Properties mark =
        Properties.builder()
            .add(Property.SUBSCRIPTION_IDENTIFIER, SetAsideLists.RETRY_MARK)
            .build();
    lastId++;
    session.put(
        lastId, new Packet.Publish(false, 1, retain, "" + number, lastId, mark, new byte[0]));
  }

  @Test
  void a_retried_message_that_is_refused_again_is_set_aside_at_once() throws Exception {
    IntStream.range(-100, 0).forEach(n -> retry(n, false));

    run(1);

    assertThat(setAside.stored).hasSize(100);
    assertThat(tick()).isNull();
  }

  @Test
  void a_retried_message_does_not_replace_a_newer_retained_value() throws Exception {
    setAside.outdated.add(1);
    flow.setPaused(true);
    IntStream.range(0, 3).forEach(n -> retry(n, true));
    playSession();
    var newer = new Packet.Publish(false, 0, true, "2", 0, Properties.NONE, new byte[1]);
    flow.offer(newer, newer);

    flow.setPaused(false);
    run(1);

    assertThat(accepted)
        .filteredOn(message -> message.qos() > 0)
        .map(Packet.Publish::retain)
        .containsExactly(true, false, false);
  }

  @Test
  void acknowledgements_of_unread_messages_are_ignored_and_the_link_times_out() throws Exception {
    publish(0, 2);
    playSession();
    flow.onAnswer(1, ReasonCode.SUCCESS, Properties.NONE);
    assertThat(local.packets).isEmpty();
    clock.advance(Duration.ofSeconds(60));
    tick();
    assertThat(failures.skip(1)).isTrue();
    tick();
    assertThat(skipped).containsExactly(0);
    assertThat(remote.failure).isNull();
    clock.advance(Duration.ofMillis(1));
    tick();
    assertThat(remote.failure).contains("did not acknowledge");
  }

  @ParameterizedTest
  @CsvSource({"9, 92", "100, 1011"})
  void the_rate_limit_applies_after_a_small_burst(int perSecond, int inTenSeconds)
      throws Exception {
    rate = perSecond;
    connect();
    publish(0, 2_000);
    run(10);
    assertThat(remote.count).isEqualTo(inTenSeconds);
  }
}
