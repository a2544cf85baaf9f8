package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Topics;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class QueueSweepsTest {
  private static final long NEVER = 0;
  private static final SessionRights ONLY_OWN = new SessionRights("l", List.of("+own/#"), true);

  private final WatchedTables tables = new WatchedTables(new HeapTables());
  private final RecordedEffects effects = new RecordedEffects();
  private State state = State.open(tables, effects, _ -> {});
  private long now = 1_000;

  @Test
  void expired_messages_leave_every_kind_of_queue_also_from_behind_lasting_ones() {
    apply(new Command.OpenQueue(Records.filter("$queue/q/#"), 1));
    leave("member", connect("member", "$share/g/#"), 0);
    leave("c", connect("c", "#"), 0);
    publish("lasting", 1, NEVER);
    publish("early", 1, 2_000);
    publish("late", 2, 60_000);

    sweepAt(10_000);

    assertThat(effects.dropped)
        .containsExactlyInAnyOrder(
            "c t=early expired", "$share/g/# t=early expired", "$queue/q/# t=early expired");

    sweepAt(61_000);

    assertThat(payloads("c")).containsExactly("lasting");
    assertThat(state.sizes().queuedMessages()).isEqualTo(3);
    assertThat(state.sizes().bytes()).isEqualTo(message("t", "lasting", 1, NEVER).bytes());
    assertThat(state.sweepDueMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void a_restart_reads_each_queue_once_and_forgets_no_expiry() {
    leave("c", connect("c", "#"), 0);
    publishMany(5_000, number -> number == 4_000 ? 60_000 : NEVER);
    state = State.open(tables, effects, _ -> {});

    sweepAt(2_000);

    assertThat(state.sweepDueMillis()).isEqualTo(61_000);

    sweepAt(61_000);

    assertThat(effects.dropped).containsExactly("c t=4000 expired");
    assertThat(state.sweepDueMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void looking_into_a_damaged_queue_does_not_stop_the_node() {
    leave("c", connect("c", "#"), 0);
    publish("unreadable", 1, NEVER);
    state = State.open(tables, effects, _ -> {});
    tables.beforeCursor =
        () -> {
          throw StoreException.damage("block checksum mismatch", null);
        };

    assertThat(state.planSweeps(2_000)).isEmpty();
    assertThat(state.sweepDueMillis()).isEqualTo(Long.MAX_VALUE);
    assertThat(state.oldestTopic(state.longestQueues(_ -> 0).getFirst())).isNull();
  }

  @Test
  void messages_in_flight_stay_until_the_client_leaves_and_a_sent_qos_2_message_stays_then_too() {
    long epoch = connect("c", "#");
    publish("sent 1", 1, 2_000);
    publish("sent 2", 2, 2_000);
    publish("waiting", 2, 2_000);

    sweepAt(10_000);

    assertThat(payloads("c")).containsExactly("sent 1", "sent 2");
    assertThat(state.sweepDueMillis()).isEqualTo(Long.MAX_VALUE);

    leave("c", epoch, 2);
    sweepAt(10_000);

    assertThat(payloads("c")).containsExactly("sent 2");
    assertThat(state.sweepDueMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void an_expired_message_that_a_member_returns_leaves_the_shared_queue() {
    var filter = Records.filter("$queue/q/#");
    apply(new Command.OpenQueue(filter, 1));
    publish("lasting", 1, NEVER);
    apply(new Command.PutBack(filter, List.of(message("t", "returned", 1, 2_000))));

    sweepAt(10_000);

    assertThat(effects.dropped).containsExactly("$queue/q/# t=returned expired");
  }

  @Test
  void unreadable_messages_leave_whether_they_came_before_or_after_the_rights() {
    long epoch = connect("c", "#");
    leave("c", epoch, 0);
    append(message("other", "before", 1, NEVER));
    apply(new Command.SetRights("c", epoch, ONLY_OWN, null));
    append(message("own/a", "mine", 1, NEVER));
    sweepAt(2_000);
    state = State.open(tables, effects, _ -> {});
    sweepAt(2_000);
    append(message("other", "after", 1, NEVER));

    sweepAt(10_000);

    assertThat(payloads("c")).containsExactly("mine");
    assertThat(effects.dropped)
        .containsExactly("c other=before not-authorized", "c other=after not-authorized");
  }

  @Test
  void a_full_queue_neither_refuses_nor_takes_a_message_that_its_client_may_not_read() {
    apply(new Command.SetLimits(new StoreLimits(100, 1 << 20, true, 5, 5, 2_000, 5, 1 << 20)));
    long epoch = connect("c", "#");
    apply(new Command.SetRights("c", epoch, ONLY_OWN, null));
    leave("c", epoch, 0);
    leave("reader", connect("reader", "other"), 0);
    int count = 0;
    while (append(message("own/a", "x", 1, NEVER)) instanceof Outcome.Appended) {
      count++;
    }

    Outcome outcome = append(message("other", "y", 1, NEVER));

    assertThat(outcome).isEqualTo(new Outcome.Appended(1, false, List.of()));
    assertThat(payloads("reader")).containsExactly("y");
    assertThat(payloads("c")).hasSize(count);
    assertThat(effects.dropped).containsExactly("c other=y not-authorized");
  }

  @Test
  void a_planned_sweep_keeps_what_has_become_readable() {
    long epoch = connect("c", "#");
    leave("c", epoch, 0);
    apply(new Command.SetRights("c", epoch, ONLY_OWN, null));
    append(message("other", "x", 1, NEVER));
    List<Command.SweepQueue> planned = state.planSweeps(10_000);

    apply(new Command.SetRights("c", epoch, ONLY_OWN.unlimited(), ONLY_OWN));
    planned.forEach(this::apply);

    assertThat(planned).hasSize(1);
    assertThat(payloads("c")).containsExactly("x");
  }

  @Test
  void a_released_session_keeps_all_messages_for_its_next_user() {
    var claim = new Command.Claim("c", "n", 1, false, true, 60, 2, null);
    long epoch = ((Outcome.Claimed) apply(new Command.ClaimAs(claim, "ann", false, false))).epoch();
    apply(new Command.SetRights("c", epoch, ONLY_OWN, null));
    var all = new StoredSubscription(Records.filter("#"), 2, false, false, 2, 0);
    apply(new Command.Subscribe("c", epoch, List.of(all)));
    leave("c", epoch, 0);

    apply(new Command.ReleaseSessionsOf(List.of("ann")));
    append(message("other", "for the next user", 1, NEVER));
    state = State.open(tables, effects, _ -> {});
    sweepAt(10_000);

    assertThat(payloads("c")).containsExactly("for the next user");
  }

  @Test
  void rights_for_an_earlier_connection_or_earlier_rights_are_ignored() {
    long epoch = connect("c", "#");

    apply(new Command.SetRights("c", epoch - 1, ONLY_OWN, null));
    apply(new Command.SetRights("c", epoch, ONLY_OWN, ONLY_OWN.unlimited()));

    assertThat(state.rightsOf("c")).isEqualTo(SessionRights.NONE);
  }

  @Test
  void one_command_sweeps_a_bounded_part() {
    leave("c", connect("c", "#"), 0);
    publishMany(5_000, _ -> 2_000);
    now = 10_000;

    Outcome outcome = apply(new Command.SweepQueue("c", queue().id, 0, Long.MAX_VALUE));

    assertThat(outcome).isEqualTo(new Outcome.QueueDropped(SweepIndex.SPAN));
  }

  @Test
  void scattered_expiries_cost_a_bounded_number_of_reads_for_each_message() {
    var random = new Random(1);
    leave("c", connect("c", "#"), 0);
    publishMany(6_000, number -> number % 2 == 0 ? NEVER : 2_000 + random.nextInt(86_400_000));
    tables.steps = 0;

    while (state.sweepDueMillis() != Long.MAX_VALUE) {
      sweepAt(Math.max(now + 1_000, state.sweepDueMillis()));
    }

    assertThat(queue().count()).isEqualTo(3_000);
    assertThat(now).isLessThan(86_404_000);
    assertThat(tables.steps).isLessThan(6_000 * 60);
  }

  @Test
  void the_gaps_take_no_heap_while_the_queue_waits_or_drains() {
    leave("c", connect("c", "#"), 0);
    publishMany(6_000, number -> number % 2 == 0 ? NEVER : 2_000);

    sweepAt(10_000);

    assertThat(queue().deliveryBytes()).isZero();

    long epoch = connect("c", "#");
    for (long sequence = 0; sequence < 5_000; sequence += 2) {
      apply(new Command.Acknowledge("c", epoch, new long[] {sequence}));
    }

    assertThat(queue().deliveryBytes()).isZero();
    assertThat(queue().head()).isEqualTo(5_000);
    assertThat(payloads("c")).hasSize(500).startsWith("5000", "5002");
  }

  @Test
  void stored_rules_match_topics_as_filters_do() {
    List<String> topics = new ArrayList<>(List.of("a", "ab", "$a"));
    List<String> filters = new ArrayList<>(List.of("a", "ab", "$a", "+"));
    for (int i = 0; topics.size() < 40; i++) {
      for (String level : List.of("/", "/a", "/ab")) {
        topics.add(topics.get(i) + level);
      }
    }
    for (int i = 0; filters.size() < 80; i++) {
      for (String level : List.of("/", "/a", "/+")) {
        filters.add(filters.get(i) + level);
      }
    }
    filters.addAll(filters.stream().map(filter -> filter + "/#").toList());
    topics.addAll(List.of("/", "/a"));
    filters.addAll(List.of("#", "/#", "/+"));

    for (String filter : filters) {
      var rights = new SessionRights("", List.of(SessionRights.rule(true, filter)), true);
      assertThat(topics.stream().filter(rights::mayRead))
          .as(filter)
          .isEqualTo(topics.stream().filter(topic -> Topics.matches(filter, topic)).toList());
    }
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(RandomHistory.roundTrip(command), now);
    state.commit(now);
    return outcome;
  }

  private long connect(String clientId, String filter) {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, Command.NEVER, 2, null);
    long epoch = ((Outcome.Claimed) apply(claim)).epoch();
    var subscription = new StoredSubscription(Records.filter(filter), 2, false, false, 2, 0);
    apply(new Command.Subscribe(clientId, epoch, List.of(subscription)));
    return epoch;
  }

  private void leave(String clientId, long epoch, long sentBelow) {
    apply(new Command.LeaveSession(clientId, epoch, Command.Parting.GOODBYE, -1, sentBelow));
  }

  private static Message message(String topic, String payload, int qos, long expiresAtMillis) {
    return Message.of(topic, payload.getBytes(UTF_8), qos, false).withExpiry(expiresAtMillis);
  }

  private void publish(String payload, int qos, long expiresAtMillis) {
    append(message("t", payload, qos, expiresAtMillis));
  }

  private Outcome append(Message message) {
    return apply(new Command.Append(message, null, 0, 0, List.of()));
  }

  private void publishMany(int count, IntToLongFunction expiresAtMillis) {
    for (int number = 0; number < count; number++) {
      Message message = message("t", "" + number, 1, expiresAtMillis.applyAsLong(number));
      state.apply(new Command.Append(message, null, 0, 0, List.of()), now);
    }
    state.commit(now);
  }

  private void sweepAt(long millis) {
    now = millis;
    while (state.sweepDueMillis() <= now) {
      state.planSweeps(now).forEach(this::apply);
    }
  }

  private Queue queue() {
    return requireNonNull(state.session("c")).queue;
  }

  private List<String> payloads(String clientId) {
    return state.readQueue(clientId, 0, Integer.MAX_VALUE, Long.MAX_VALUE).stream()
        .map(entry -> new String(entry.message().payload(), UTF_8))
        .toList();
  }
}
