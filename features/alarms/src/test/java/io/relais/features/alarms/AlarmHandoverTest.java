package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.broker.control.TimeIds;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests [AlarmHandover] with two nodes that share a log.
class AlarmHandoverTest implements AlarmHandover.Log {
  private static final AlarmKind SINK = AlarmKind.warning("sink-failing");
  static final List<AlarmKind> KINDS = List.of(ValueConditions.OUT_OF_RANGE, SINK);

  private final ManualClock clock = new ManualClock();
  private final Map<String, Alarm> stored = new TreeMap<>();
  private final List<String> events = new ArrayList<>();
  private final Node first = new Node("n1");
  private final Node second = new Node("n2");
  private String leader = "n1";
  private boolean knowsValues = true;
  private boolean isUpgraded = true;
  private boolean isStoreSlow;
  private String text = "";

  private final class Node {
    final AlarmHandover handover;
    final Alarms alarms;

    Node(String name) {
      handover = new AlarmHandover(AlarmHandoverTest.this, () -> name.equals(leader), clock);
      alarms = new Alarms(name, clock::millis, new TimeIds("%019d", ""), handover);
    }

    void check(AlarmKind... bad) {
      clock.advance(Duration.ofSeconds(1));
      alarms.replace(
          KINDS, List.of(bad).stream().map(kind -> new Trouble(kind, "x", text)).toList());
      handover.afterChecks(alarms.active(), knowsValues, clock.instant());
    }
  }

  @Override
  public List<Alarm> active() {
    return stored.values().stream().filter(alarm -> alarm.clearedAt() == null).toList();
  }

  @Override
  public boolean allowsHandover() {
    return isUpgraded;
  }

  @Override
  public void update(Alarm alarm) {
    if (!isStoreSlow) {
      stored.put(alarm.id(), alarm);
    }
  }

  @Override
  public void raised(Alarm alarm) {
    events.add("raised");
    update(alarm);
  }

  @Override
  public void cleared(Alarm alarm) {
    events.add("cleared");
    update(alarm);
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void the_next_leader_resumes_an_alarm_without_events(AlarmKind kind) {
    first.check(kind);
    leader = "n2";
    knowsValues = false;
    first.check();
    second.check();

    knowsValues = true;
    second.check(kind);
    assertThat(active()).map(Alarm::node).containsExactly("n2");
    second.check();

    assertThat(events).containsExactly("raised", "cleared");
    assertThat(stored).hasSize(1);
  }

  @Test
  void an_alarm_that_the_next_leader_does_not_find_is_cleared_after_a_minute() {
    first.check(SINK);
    leader = "n2";
    first.check();

    for (int second = 0; second < 60; second++) {
      this.second.check();
    }
    assertThat(events).containsExactly("raised");
    second.check();

    assertThat(events).containsExactly("raised", "cleared");
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void no_alarm_is_left_for_a_leader_of_version_1(AlarmKind kind) {
    isUpgraded = false;
    first.check(kind);

    leader = "n2";
    first.check();

    assertThat(active()).isEmpty();
  }

  @Test
  void an_alarm_of_a_follower_is_cleared_at_once() {
    second.check(SINK);
    second.check();

    assertThat(events).containsExactly("raised", "cleared");
  }

  @Test
  void a_slow_store_neither_repeats_an_event_nor_revives_a_cleared_alarm() {
    first.check(ValueConditions.OUT_OF_RANGE);
    isStoreSlow = true;

    first.check();
    first.check();
    first.check(ValueConditions.OUT_OF_RANGE);

    assertThat(events).containsExactly("raised", "cleared", "raised");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_cleared_alarm_on_values_keeps_its_last_text(boolean isFinalized) {
    isUpgraded = isFinalized;
    text = "no data for 1h";
    first.check(ValueConditions.OUT_OF_RANGE);
    text = "no data for 9h";
    first.check(ValueConditions.OUT_OF_RANGE);

    first.check();

    assertThat(active()).isEmpty();
    assertThat(stored.values()).extracting(Alarm::message).containsExactly("no data for 9h");
  }
}
