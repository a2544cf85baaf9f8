package io.relais.cluster.time;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.relais.runtime.ManualClock;
import io.relais.storage.Command;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CalendarTimeTest {
  private record Event(long logTimeMillis, Instant trueTime) {}

  private final ManualClock clock = new ManualClock();
  private final Map<String, String> documents = new TreeMap<>();
  private Instant trueTime = clock.instant();
  private long logTimeMillis = clock.millis();
  private CalendarTime calendar = start(null);

  @ParameterizedTest
  @ValueSource(strings = {"-PT30S", "-PT4H", "-P20000D", "P4383D"})
  void a_correction_moves_the_times_of_this_run_but_not_those_of_earlier_runs(Duration error) {
    Event earlierRun = record();
    restart(ofHours(4), error);
    Event beforeStep = record();

    setClock(Duration.ZERO);
    Event afterStep = record();

    assertCorrect(earlierRun, beforeStep, afterStep);
    restart(ofHours(9), ofHours(-9));
    assertCorrect(earlierRun, beforeStep, afterStep);
    setClock(Duration.ZERO);
    assertCorrect(earlierRun, beforeStep, afterStep, record());
  }

  @Test
  void a_conversion_reflects_a_clock_step_before_the_next_update() {
    restart(ofHours(4), ofHours(-4));
    Event event = record();

    clock.set(trueTime);

    assertCorrect(event);
    assertThat(calendar.update()).isEqualTo(ofHours(4));
    assertThat(calendar.update()).isZero();
  }

  @Test
  void future_times_convert_in_both_directions() {
    restart(ofHours(4), ofHours(-4));

    setClock(Duration.ZERO);

    assertThat(calendar.toInstant(logTimeMillis + 60_000)).isEqualTo(trueTime.plusSeconds(60));
    assertThat(calendar.toLogTimeMillis(trueTime.plusSeconds(60)))
        .isEqualTo(logTimeMillis + 60_000);
  }

  @Test
  void a_clock_that_was_in_1970_for_weeks_is_still_corrected() {
    restart(ofHours(1), Duration.between(trueTime, Instant.EPOCH));
    Event event = record();
    run(ofDays(30));

    setClock(Duration.ZERO);

    assertCorrect(event);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT1H", "-PT1H", "P4383D", "-P4383D"})
  void a_wrong_clock_step_that_is_undone_leaves_all_times_correct(Duration error) {
    Event before = record();
    run(ofDays(30));

    setClock(error);
    Event during = record();
    setClock(Duration.ZERO);

    assertCorrect(before, during, record());
  }

  @Test
  void suspending_a_machine_with_a_trusted_clock_does_not_move_earlier_times() {
    Event before = record();
    run(ofDays(2));

    trueTime = trueTime.plus(ofHours(8));
    setClock(Duration.ZERO);

    assertCorrect(before, record());
  }

  @Test
  @Tag("release")
  void ten_years_of_daily_corrections_do_not_add_up_in_old_times() {
    List<Event> events = new ArrayList<>();

    for (int day = 0; day < 3_650; day++) {
      events.add(record());
      run(ofDays(1));
      trueTime = trueTime.plusSeconds(2); // the system clock loses 2 seconds per day
      setClock(Duration.ZERO);
    }

    assertCorrect(events.subList(3_650 - 100, 3_650).toArray(Event[]::new));
    for (Event event : events) {
      assertThat(calendar.toInstant(event.logTimeMillis))
          .isCloseTo(event.trueTime, within(60, SECONDS));
    }
    assertThat(String.join("", documents.values()).split(" ", -1))
        .hasSizeLessThanOrEqualTo(ClockOffsets.PERIODS_MAX);
  }

  @Test
  void a_node_whose_clock_is_never_stepped_stores_nothing() {
    record();
    setClock(Duration.ofMillis(300));
    restart(ofDays(1), Duration.ZERO);
    record();

    assertThat(documents).isEmpty();
  }

  @Test
  void a_new_cluster_node_copies_the_offsets_of_a_node_with_the_same_time() {
    calendar = start("n1");
    Event first = record();
    run(ofDays(2));
    trueTime = trueTime.plus(ofHours(8));
    setClock(Duration.ZERO);
    Event second = record();

    calendar = start("n2");

    assertCorrect(first, second);
  }

  @Test
  void the_wrong_clock_of_one_cluster_node_does_not_affect_another_node() {
    calendar = start("n1");
    Event event = record();
    setClock(ofDays(400));

    clock.set(trueTime);
    calendar = start("n2");

    assertCorrect(event);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nonsense", "1:x", "2:5 1:5", " "})
  void an_invalid_document_is_replaced(String text) {
    documents.put("clock-offsets", text);

    restart(ofHours(1), Duration.ZERO);

    assertCorrect(record());
    assertThat(documents).containsEntry("clock-offsets", "");
  }

  @Test
  void a_pause_between_reading_the_two_clocks_is_not_a_step() {
    var paused = new boolean[1];
    calendar =
        new CalendarTime(
            () -> {
              if (paused[0]) {
                advance(ofSeconds(5));
              }
              return clock.instant();
            },
            () -> logTimeMillis,
            () -> documents,
            null,
            logTimeMillis);

    paused[0] = true;

    assertThat(calendar.update()).isZero();
  }

  private CalendarTime start(@Nullable String clusterNode) {
    return new CalendarTime(
        clock, () -> logTimeMillis, () -> documents, clusterNode, logTimeMillis + 1);
  }

  /// Simulates a restart. The store's clock advances by the downtime, as it does in `NodeState`.
  private void restart(Duration downtime, Duration clockError) {
    long stoppedMillis = clock.millis();
    trueTime = trueTime.plus(downtime);
    clock.set(trueTime.plus(clockError));
    logTimeMillis += Math.max(0, clock.millis() - stoppedMillis);
    calendar = start(null);
  }

  private Event record() {
    run(ofMinutes(1));
    var event = new Event(logTimeMillis, trueTime);
    run(ofMinutes(1));
    return event;
  }

  private void setClock(Duration error) {
    clock.set(trueTime.plus(error));
    run(ofSeconds(1));
  }

  private void run(Duration time) {
    advance(time);
    calendar.update();
    if (calendar.unsaved() instanceof Command.PutDocument put) {
      documents.put(put.id(), put.content());
    }
  }

  private void advance(Duration time) {
    clock.advance(time);
    trueTime = trueTime.plus(time);
    logTimeMillis += time.toMillis();
  }

  private void assertCorrect(Event... events) {
    for (Event event : events) {
      assertThat(calendar.toInstant(event.logTimeMillis)).isEqualTo(event.trueTime);
    }
  }
}
