package io.relais.features.telemetry.alarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Alarm;
import io.relais.api.AlarmSeverity;
import io.relais.api.StoredField;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that the state of [ValueAlarms] survives restarts, edits and clock steps.
class AlarmStatesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Trouble.Origin WARM = origin("warm", "a");
  private static final Trouble.Origin QUIET = origin("quiet", "a");

  private final AlarmNode node = new AlarmNode();

  private static Trouble.Origin origin(String condition, String id) {
    return new Trouble.Origin("fridge", condition, new TreeMap<>(Map.of("id", id)));
  }

  private static Rule.Condition warm(double above, int minutes, String... channels) {
    Duration duration = Duration.ofMinutes(minutes);
    return new Rule.Condition(
        "warm", "t", Map.of(), above, null, duration, null, List.of(channels), 2.0);
  }

  private static Rule.Condition quiet(int minutes) {
    return new Rule.Condition(
        "quiet", "t", Map.of(), null, null, Duration.ZERO, Duration.ofMinutes(minutes));
  }

  private List<String> messages() {
    return node.alarms.troubles().stream().map(Trouble::message).toList();
  }

  private void restart() {
    node.restart(0);
    node.read();
  }

  @Test
  void a_recovery_is_not_believed_before_the_waiting_readings_are_read() {
    node.watch("{id}", warm(8, 0));
    node.send("a", 9);
    node.send("a", 1);
    node.record("a", Point.Field.of("t", 9), null);

    node.restart(2);

    assertThat(node.alarms.isNormal(WARM)).isFalse();
    assertThat(node.alarms.hasEnded(WARM)).isFalse();
    assertThat(node.alarms.isCurrent()).isFalse();
    node.read();
    assertThat(messages()).containsExactly("t is 9, above 8");
  }

  @Test
  void an_alarm_shows_the_latest_value_of_the_history_after_a_restart() {
    node.watch("{id}", warm(8, 0));
    node.send("a", 12);
    node.send("a", 15);
    node.pass(Duration.ofSeconds(1));
    node.putIntoHistory("a", 15, node.clock.millis());

    restart();

    assertThat(messages()).containsExactly("t is 15, above 8");
  }

  @Test
  void a_running_duration_continues_after_a_restart_and_an_edit() {
    node.watch("{id}", warm(8, 5));
    node.send("a", 9);
    node.pass(Duration.ofMinutes(3));

    restart();
    node.watch("{id}", warm(8, 5, "phone"));
    node.pass(Duration.ofMinutes(2));

    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");
  }

  @Test
  void hysteresis_holds_an_alarm_if_its_reading_is_also_beyond_the_new_limit() {
    node.watch("{id}", warm(8, 0));
    node.send("a", 9);
    node.send("a", 7);
    assertThat(messages()).containsExactly("t is 9, above 8");

    node.watch("{id}", warm(7.5, 0));
    assertThat(messages()).containsExactly("t is 9, above 7.5");
    restart();
    node.send("a", 6);
    assertThat(messages()).containsExactly("t is 9, above 7.5");
    node.send("a", 5.5);
    assertThat(messages()).isEmpty();
  }

  @Test
  void series_that_were_only_counted_get_no_alarm_of_their_own_while_they_recover() {
    node.watch("{id}", warm(8, 0));
    IntStream.range(100, 200).forEach(id -> node.send("d" + id, 9));
    assertThat(messages()).hasSize(21);
    node.pass(Duration.ofHours(1));
    assertThat(messages()).hasSize(21);

    IntStream.range(100, 150).forEach(id -> node.send("d" + id, 1));
    assertThat(messages()).containsExactly("50 series meet this condition");
    node.send("new", 10);
    IntStream.range(150, 199).forEach(id -> node.send("d" + id, 1));
    assertThat(messages())
        .containsExactly("t is 10, above 8", "and 1 more: 2 series meet this condition");

    node.pass(MINUTE);
    assertThat(messages()).containsExactly("t is 9, above 8", "t is 10, above 8");
  }

  @Test
  void a_silence_begins_again_when_its_last_series_is_deleted() {
    node.watch("{id}", quiet(30));
    node.send("a", 1);
    node.pass(Duration.ofHours(1));
    assertThat(messages()).hasSize(1);

    node.alarms.forget("fridge", TagFilter.ALL);

    assertThat(messages()).isEmpty();
    restart();
    node.pass(Duration.ofMinutes(29));
    assertThat(messages()).isEmpty();
    node.pass(MINUTE);
    assertThat(messages()).containsExactly("no value of t for 30m");
  }

  @Test
  void an_error_string_ends_no_alarm_after_a_restart() {
    node.watch("{id}", warm(8, 0), quiet(2));
    node.send("a", 9);
    node.pass(Duration.ofMinutes(2));
    assertThat(messages()).hasSize(2);

    restart();
    node.record("a", Point.Field.of("t", "Out of range"), null);
    node.read();

    assertThat(messages()).containsExactly("t is 9, above 8", "no value of t for 2m");
  }

  @Test
  void readings_without_a_time_count_in_the_order_of_their_arrival() {
    node.watch("{id}", warm(8, 0));
    node.send("a", 1);
    node.clock.set(node.clock.instant().minus(Duration.ofHours(1)));

    node.send("a", 9);

    assertThat(messages()).containsExactly("t is 9, above 8");
  }

  @Test
  void only_own_times_can_span_a_duration() {
    node.watch("{id}", warm(8, 30));
    node.send("stepped", 9);
    node.clock.set(node.clock.instant().plus(Duration.ofHours(1)));
    node.send("stepped", 10);

    for (int minute = 0; minute <= 30; minute += 10) {
      node.send("buffered", 11, 60_000L * (1_000 + minute));
    }
    node.send("buffered", 1, 60_000L * 1_040);

    assertThat(messages()).containsExactly("t is 11, above 8 for 30m");
  }

  @Test
  void an_unrecorded_reading_outranks_older_ones_also_after_a_restart() {
    node.watch("{id}", warm(8, 0));
    node.record("a", Point.Field.of("t", 1), null);
    node.sendUnrecorded("a", 9);

    restart();
    assertThat(messages()).hasSize(1);
    node.sendUnrecorded("a", 1);

    assertThat(node.alarms.isNormal(WARM)).isTrue();
  }

  @Test
  void a_changed_limit_ends_an_alarm_only_if_the_latest_value_is_known() {
    node.watch("{id}", warm(8, 0), quiet(2));
    node.send("a", 9);
    node.send("a", 15);
    node.pass(Duration.ofMinutes(2));
    assertThat(messages()).hasSize(2);
    restart();

    node.watch("{id}", warm(10, 0), quiet(60));
    assertThat(node.alarms.isNormal(QUIET)).isTrue();
    assertThat(node.alarms.isNormal(WARM)).isFalse();
    node.send("a", 15);
    node.watch("{id}", warm(16, 0));

    assertThat(node.alarms.isNormal(WARM)).isTrue();
  }

  @Test
  void a_deleted_series_or_condition_ends_without_a_recovery_and_leaves_no_documents() {
    node.watch("{id}", warm(8, 0));
    node.send("a", 9);
    node.send("b", 9);

    node.alarms.forget("fridge", new TagFilter(Map.of("id", Set.of("a"))));
    restart();

    assertThat(node.alarms.hasEnded(WARM)).isTrue();
    assertThat(node.alarms.isNormal(WARM)).isFalse();
    node.watch("{id}");
    assertThat(node.documents).isEmpty();
  }

  private void openIncident(String field) {
    var watch =
        new Alarm.Watch("warm", new StoredField("fridge", field, List.of()), null, false, 0);
    var alarm =
        new Alarm(
            "1",
            "value-out-of-range",
            "",
            null,
            AlarmSeverity.WARNING,
            "",
            9,
            8,
            Instant.EPOCH,
            null,
            "n");
    node.incidents.put(WARM, alarm.with(watch, null, null));
  }

  @Test
  void a_condition_does_not_inherit_the_incident_of_its_former_field() {
    openIncident("other");

    node.watch("{id}", warm(8, 0));

    assertThat(messages()).isEmpty();
    assertThat(node.alarms.hasEnded(WARM)).isTrue();
  }

  @Test
  void the_history_decides_only_for_new_limits_and_only_when_it_has_caught_up() {
    node.putIntoHistory("a", 9, node.clock.millis() - 1_000);
    node.isHistoryCurrent = false;
    node.watch("{id}", warm(8, 0));
    assertThat(messages()).isEmpty();
    node.isHistoryCurrent = true;
    node.read();
    assertThat(messages()).containsExactly("t is 9, above 8");

    node.pass(MINUTE);
    node.putIntoHistory("a", 1, node.clock.millis() - 1_000);
    restart();
    assertThat(messages()).containsExactly("t is 9, above 8");

    node.watch("{id}", warm(7, 0));
    assertThat(node.alarms.isNormal(WARM)).isTrue();
  }

  @Test
  void a_late_point_that_waits_during_a_restart_raises_no_alarm() {
    node.watch("{id}", warm(8, 0));
    node.putIntoHistory("a", 1, node.clock.millis() - 1_000);
    node.record("a", Point.Field.of("t", 9), node.clock.millis() - 3_600_000);

    restart();

    assertThat(messages()).isEmpty();
  }

  @Test
  void the_alarm_of_a_clock_that_runs_ahead_survives_when_its_time_has_come() {
    node.watch("", warm(8, 0));
    long ahead = node.clock.millis() + 300_000;
    node.send("a", 9, ahead);
    node.putIntoHistory("a", 9, ahead);
    node.pass(Duration.ofMinutes(10));

    restart();

    assertThat(node.alarms.isNormal(WARM)).isFalse();
  }

  @Test
  void a_database_raises_an_alarm_after_the_clock_was_set_back() {
    node.watch("", warm(8, 0));
    node.send("a", 1, node.clock.millis() - 5);
    node.clock.set(node.clock.instant().minus(Duration.ofHours(1)));

    node.send("a", 9, node.clock.millis() - 5);

    assertThat(messages()).hasSize(1);
  }

  @Test
  void series_without_documents_do_not_look_absent_after_a_restart() {
    node.hasSpareRoom = false;
    node.watch("{id}", quiet(120));
    node.pass(Duration.ofDays(1));
    node.send("a", 1);
    node.putIntoHistory("a", 1, node.clock.millis());

    node.isHistoryCurrent = false;
    restart();
    node.pass(Duration.ofMinutes(2));

    assertThat(messages()).isEmpty();
  }

  @Test
  void the_alarm_of_a_retired_device_ends_although_the_node_restarts_weekly() {
    node.watch("{id}", warm(8, 0));
    node.send("a", 9);

    for (int week = 0; week < 5; week++) {
      restart();
      node.pass(Duration.ofDays(7));
    }

    assertThat(messages()).isEmpty();
  }

  @Test
  void a_document_that_a_former_leader_has_written_late_is_corrected() {
    node.watch("{id}", quiet(5));
    node.send("a", 1);
    node.pass(Duration.ofMinutes(5));
    assertThat(messages()).hasSize(1);
    var outdated = Map.copyOf(node.documents);
    node.send("a", 1);

    node.documents.putAll(outdated);
    node.pass(MINUTE);
    assertThat(messages()).isEmpty();
    restart();

    assertThat(messages()).isEmpty();
  }

  @Test
  void an_incident_of_version_1_stays_open_until_a_later_reading() {
    openIncident("t");

    node.watch("{id}", warm(8, 5));
    node.send("a", 7);
    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");
    node.send("a", 6);

    assertThat(node.alarms.isNormal(WARM)).isTrue();
  }

  @Test
  void a_node_that_has_stopped_leading_leaves_its_batch_to_the_next_leader() {
    node.watch("{id}", warm(8, 0));
    node.leads = false;
    assertThatThrownBy(() -> node.send("a", 9)).hasMessageContaining("no longer the leader");

    node.leads = true;
    restart();

    assertThat(messages()).hasSize(1);
  }

  @Test
  void a_long_silence_is_found_although_the_node_restarts_more_often() {
    node.watch("{id}", quiet(120));
    node.send("a", 1);

    for (int i = 0; i < 15; i++) {
      restart();
      node.pass(Duration.ofMinutes(10));
    }

    assertThat(messages()).containsExactly("no value of t for 2h");
  }

  @Test
  void readings_that_change_nothing_are_rarely_saved() {
    node.watch("{id}", warm(8, 0), quiet(120));
    for (int minute = 0; minute < 600; minute++) {
      node.send("a", 1);
      node.send("b", 9 + minute);
      node.pass(MINUTE);
      assertThat(messages()).hasSize(1);
    }

    assertThat(node.writes).isLessThan(60);
  }

  static LongStream seeds() {
    Long chosen = Long.getLong("relais.seed");
    return chosen == null ? LongStream.range(0, 50) : LongStream.of(chosen);
  }

  /// The silence is left to the other tests, because a restart gives devices time to reconnect.
  @ParameterizedTest
  @MethodSource("seeds")
  void a_disturbed_node_sends_the_same_notifications_as_an_undisturbed_one(long seed) {
    var random = new Random(seed);
    int minutes = random.nextInt(3);
    var calm = new Notified(new AlarmNode());
    var disturbed = new Notified(node);
    List<Notified> both = List.of(calm, disturbed);
    both.forEach(each -> each.node.watch("{id}", warm(8, minutes)));

    for (int step = 0; step < 500; step++) {
      String id = "d" + random.nextInt(3);
      Point.Field field =
          random.nextInt(10) == 0
              ? Point.Field.of("t", "Out of range")
              : Point.Field.of("t", random.nextInt(3, 13));
      both.forEach(each -> each.node.record(id, field, null));
      switch (random.nextInt(8)) {
        case 0 -> node.restart(random.nextInt(20));
        case 1 -> {
          node.read();
          node.restart(random.nextInt(20));
        }
        case 2 -> node.watch("{id}", warm(8, minutes, "channel" + step));
        case 3 -> node.clock.set(node.clock.instant().plusSeconds(random.nextInt(-7_200, 7_200)));
        default -> {}
      }
      for (Notified each : both) {
        each.node.read();
        each.check();
        each.node.pass(Duration.ofSeconds(20));
        each.check();
      }
    }

    assertThat(disturbed.sent).hasSizeGreaterThan(10).isEqualTo(calm.sent);
  }

  /// Does what the notifier does with the results of a node.
  private record Notified(AlarmNode node, List<Trouble.Origin> open, List<String> sent) {
    Notified(AlarmNode node) {
      this(node, new ArrayList<>(), new ArrayList<>());
    }

    void check() {
      List<Trouble.Origin> active = node.alarms.troubles().stream().map(Trouble::origin).toList();
      for (Trouble.Origin origin : List.copyOf(open)) {
        if (!active.contains(origin) && node.alarms.isNormal(origin)) {
          open.remove(origin);
          sent.add(node.now + " normal " + origin.tags());
        }
      }
      for (Trouble.Origin origin : active) {
        if (!open.contains(origin)) {
          open.add(origin);
          sent.add(node.now + " raised " + origin.tags());
        }
      }
    }
  }

  @Test
  void a_message_that_lists_its_readings_newest_first_meets_a_duration() {
    node.watch("{id}", warm(8, 5));
    long now = node.clock.millis();

    node.sendAll("a", 9, now - 60_000, now - 240_000, now - 420_000);

    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");
  }

  @Test
  void an_active_alarm_does_not_claim_a_duration_that_was_made_longer() {
    node.watch("{id}", warm(8, 5));
    node.send("a", 9);
    node.pass(Duration.ofMinutes(5));
    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");

    node.watch("{id}", warm(8, 60));

    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");
    restart();
    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");
  }

  @Test
  void a_state_that_was_saved_without_its_duration_is_loaded() {
    node.watch("{id}", warm(8, 5));
    node.send("a", 9);
    node.pass(Duration.ofMinutes(5));
    assertThat(messages()).hasSize(1);
    node.documents.replaceAll((_, text) -> text.replaceAll(",\"metMillis\":\\d+", ""));

    restart();

    assertThat(messages()).containsExactly("t is 9, above 8 for 5m");
  }
}
