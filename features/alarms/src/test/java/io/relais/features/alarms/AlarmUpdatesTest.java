package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.api.AlarmSeverity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AlarmUpdatesTest {
  private final AlarmUpdates updates = new AlarmUpdates(0);
  private boolean canWrite = true;
  private int second;

  private static Alarm alarm(String id, String name, String message) {
    return new Alarm(
        id, name, id, null, AlarmSeverity.WARNING, message, 0, 1, Instant.EPOCH, null, "n1");
  }

  /// Checks once per second, and returns what is written.
  private List<Alarm> during(int seconds, IntFunction<List<Alarm>> active) {
    List<Alarm> written = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      second++;
      written.addAll(updates.due(active.apply(second), canWrite, TimeUnit.SECONDS.toNanos(second)));
    }
    return written;
  }

  private List<String> saying(int seconds, IntFunction<String> message) {
    return during(seconds, now -> List.of(alarm("a", "queue-filling", message.apply(now)))).stream()
        .map(Alarm::message)
        .toList();
  }

  @Test
  void an_unchanged_alarm_is_never_written_again() {
    assertThat(saying(600, _ -> "it fails")).isEmpty();
  }

  @Test
  void new_figures_are_written_once_per_minute() {
    assertThat(saying(150, now -> now + " messages"))
        .containsExactly("60 messages", "120 messages");
  }

  @Test
  void new_wording_is_written_at_once() {
    assertThat(saying(5, _ -> "it is filling")).isEmpty();

    assertThat(saying(1, _ -> "it is full")).containsExactly("it is full");
  }

  @Test
  void wording_that_changes_every_second_causes_at_most_two_writes_per_minute() {
    assertThat(saying(3_599, now -> now % 2 == 0 ? "up" : "down")).hasSizeBetween(60, 120);
  }

  @Test
  void a_change_during_an_outage_of_the_store_is_written_afterwards() {
    canWrite = false;
    assertThat(saying(100, now -> now == 1 ? "it is filling" : "it is full")).isEmpty();

    canWrite = true;

    assertThat(saying(100, _ -> "it is full")).containsExactly("it is full");
  }

  @Test
  void alarms_on_values_take_turns_behind_the_alarms_of_the_node() {
    List<Alarm> written =
        during(
            120,
            now ->
                IntStream.rangeClosed(0, 100)
                    .mapToObj(
                        i ->
                            alarm(
                                "a" + i,
                                i == 100 ? "queue-filling" : ValueConditions.OUT_OF_RANGE.name(),
                                "it is " + now))
                    .toList());

    assertThat(written).hasSize(2 * AlarmUpdates.BATCH_MAX);
    assertThat(written).filteredOn(alarm -> !Notifier.isOnValues(alarm)).hasSize(2);
    assertThat(written).filteredOn(Notifier::isOnValues).map(Alarm::id).doesNotHaveDuplicates();
  }
}
