package io.relais.features.telemetry.alarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.feature.Trouble;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.runtime.ManualClock;
import io.relais.spi.Point;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueAlarmsTest {
  private static final long MINUTE = 60_000;

  private final AlarmNode node = new AlarmNode();
  private final ManualClock clock = node.clock;
  private final ValueAlarms alarms = node.alarms;

  private void watch(@Nullable Double above, Duration duration, @Nullable Duration silence) {
    node.watch("#", new Rule.Condition("check", "t", Map.of(), above, null, duration, silence));
  }

  private void send(String id, double value, long atMillis) {
    node.send(id, value, atMillis);
  }

  private List<String> after(long minutes) {
    node.pass(Duration.ofMinutes(minutes));
    return alarms.troubles().stream()
        .map(trouble -> trouble.subject() + ": " + trouble.message())
        .toList();
  }

  @Test
  void a_value_must_stay_beyond_the_threshold_for_the_whole_time() {
    watch(8.0, Duration.ofMinutes(5), null);
    send("a", 9, clock.millis());
    send("b", 9, clock.millis());
    assertThat(after(4)).isEmpty();

    send("b", 8, clock.millis());
    send("b", 9, clock.millis());
    send("a", 1, clock.millis() - 60 * MINUTE); // a late point, which must be ignored

    assertThat(after(1)).containsExactly("fridge/check id:a: t is 9, above 8 for 5m");
    send("a", 7, clock.millis());
    assertThat(after(0)).isEmpty();
  }

  @Test
  void in_a_database_a_forecast_does_not_hide_the_current_value() {
    var condition = new Rule.Condition("check", "t", Map.of(), 8.0, null, Duration.ZERO, null);
    node.watch("", condition);
    long tomorrow = clock.millis() + 24 * 60 * MINUTE;

    send("cold", 50, tomorrow);
    send("cold", 2, clock.millis() - 1_000);
    send("cold", 50, tomorrow);
    send("warm", 1, tomorrow);
    send("warm", 9, clock.millis() - 1_000);
    send("warm", 1, tomorrow);
    send("wrong-clock", 10, tomorrow);

    assertThat(after(0))
        .containsExactly(
            "fridge/check id:warm: t is 9, above 8",
            "fridge/check id:wrong-clock: t is 10, above 8");
  }

  private void end(Map<String, String> tags, @Nullable String field) {
    var series = new EndedSeries.Selector("fridge", tags, field);
    alarms.setEnded(
        new EndedSeries(
            List.of(
                new EndedSeries.Ending(
                    "Freezer", clock.millis(), clock.millis(), List.of(series)))));
  }

  @Test
  void an_ended_series_raises_no_alarm_until_it_gets_a_newer_point() {
    watch(null, Duration.ZERO, Duration.ofMinutes(2));
    send("a", 1, clock.millis());
    send("b", 1, clock.millis());
    assertThat(after(3)).hasSize(2);
    var origin = new Trouble.Origin("fridge", "check", new TreeMap<>(Map.of("id", "a")));

    end(Map.of("id", "a"), "other field");
    assertThat(after(0)).hasSize(2);
    end(Map.of("id", "a"), null);
    send("a", 1, clock.millis()); // it has arrived before the removal, in the same millisecond

    assertThat(after(3)).containsExactly("fridge/check id:b: no value of t for 6m");
    assertThat(alarms.hasEnded(origin)).isTrue();
    send("a", 1, clock.millis());
    assertThat(after(3)).hasSize(2);
    assertThat(alarms.hasEnded(origin)).isFalse();
  }

  @Test
  void the_rule_of_a_removed_device_stays_quiet_when_its_series_is_forgotten() {
    watch(null, Duration.ZERO, Duration.ofMinutes(2));
    send("a", 1, clock.millis());

    end(Map.of(), null);

    assertThat(after(3)).isEmpty();
    assertThat(after(Duration.ofDays(365).toMinutes())).isEmpty();
    alarms.setEnded(new EndedSeries(List.of()));
    assertThat(after(0)).hasSize(1);
  }

  @Test
  void messages_that_wait_for_a_sync_do_not_look_like_silence() {
    watch(null, Duration.ZERO, Duration.ofMinutes(2));
    send("a", 1, clock.millis());

    node.lag = 2 * MINUTE;
    assertThat(after(3)).isEmpty();
    node.lag = 0;
    assertThat(after(0)).containsExactly("fridge/check id:a: no value of t for 3m");
  }

  @Test
  void values_that_share_a_sync_keep_their_intervals() {
    watch(8.0, Duration.ofMinutes(1), null);
    node.lag = 5 * MINUTE;
    for (int value : List.of(9, 9, 1)) {
      node.record("a", Point.Field.of("t", value), null);
      node.pass(Duration.ofMinutes(1));
    }

    node.read();

    assertThat(after(0)).containsExactly("fridge/check id:a: t is 9, above 8 for 1m");
  }

  @Test
  void a_peak_between_two_checks_is_reported_once() {
    watch(8.0, Duration.ZERO, null);

    send("a", 1, clock.millis() + 600 * MINUTE); // a point from a device whose clock is wrong
    send("a", 12.5, clock.millis());
    send("a", 1, clock.millis());

    assertThat(after(0)).containsExactly("fridge/check id:a: t is 12.5, above 8");
    assertThat(after(0)).isEmpty();
  }

  @Test
  void silence_is_detected_per_series_and_for_a_rule_without_series() {
    watch(null, Duration.ZERO, Duration.ofHours(1));
    assertThat(after(60)).containsExactly("fridge/check: no value of t for 1h");

    send("a", 1, clock.millis());
    assertThat(after(59)).isEmpty();
    send("b", 1, clock.millis());

    assertThat(after(1)).containsExactly("fridge/check id:a: no value of t for 1h");
    alarms.forget("fridge", new TagFilter(Map.of("id", Set.of("a"))));
    assertThat(after(0)).isEmpty();
  }

  @Test
  void many_series_raise_a_limited_number_of_alarms() {
    watch(8.0, Duration.ZERO, null);

    IntStream.range(0, 500).forEach(i -> send("d" + i, 9, clock.millis()));

    assertThat(after(0)).hasSize(21).last().asString().contains("500 series");
  }

  @Test
  void an_active_alarm_stays_listed_even_if_new_alarms_sort_before_it() {
    watch(8.0, Duration.ZERO, null);
    send("z", 9, clock.millis());
    List<String> first = after(0);

    IntStream.range(0, 332).forEach(i -> send("d" + i, 9, clock.millis()));

    assertThat(after(0)).containsAll(first).last().asString().contains("and 313 more");
  }

  @Test
  void in_a_flood_every_condition_has_an_alarm_and_counts_the_rest() {
    List<Rule.Condition> conditions =
        IntStream.rangeClosed(0, 30)
            .mapToObj(
                i ->
                    new Rule.Condition(
                        "c" + i, "t", Map.of(), (double) i, null, Duration.ZERO, null))
            .toList();
    node.watch("#", conditions.toArray(Rule.Condition[]::new));
    IntStream.range(0, 25).forEach(i -> send("d" + i, 30, clock.millis()));
    assertThat(after(0))
        .hasSize(400 + 10 + 30)
        .endsWith("fridge/c29: and 24 more: 25 series meet this condition");

    send("freezer", 31, clock.millis());

    assertThat(after(0)).contains("fridge/c30 id:freezer: t is 31, above 30");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void hysteresis_keeps_an_alarm_active_but_never_raises_one(int side) {
    var condition =
        new Rule.Condition(
            "check", "t", Map.of(), 0.3, -0.3, Duration.ofMinutes(2), null, List.of(), 0.1);
    node.watch("#", condition);
    List<Integer> raised = new ArrayList<>();

    for (double value : List.of(0.4, 0.25, 0.25, 0.4, 0.4, 0.25, 0.4, 0.25, 0.2, 0.25)) {
      send("a", side * value, clock.millis());
      raised.add(after(1).size());
    }

    assertThat(raised).containsExactly(0, 0, 0, 0, 1, 1, 1, 1, 0, 0);
  }
}
