package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.broker.control.TimeIds;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.AlarmSource;
import io.relais.node.feature.Trouble;
import io.relais.runtime.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests when alarms are raised and cleared.
class AlarmsTest {
  private static final AlarmKind DROPS = NodeAlarm.MESSAGES_DROPPED.kind;

  private final List<String> events = new ArrayList<>();
  private final long[] now = {1_000};
  private final Alarms alarms =
      new Alarms(
          "n1",
          () -> now[0],
          new TimeIds("%019d", ""),
          new Alarms.Listener() {
            @Override
            public void raised(Alarm alarm) {
              events.add("raised " + alarm.subject() + " at " + alarm.value());
            }

            @Override
            public void cleared(Alarm alarm) {
              events.add("cleared " + alarm.subject() + " at " + alarm.clearedAt());
            }
          });

  private void see(String subject, double value, int times) {
    for (int i = 0; i < times; i++) {
      now[0] += 1_000;
      alarms.report(DROPS, subject, value >= 10, value < 9, value, 10, () -> "it drops");
    }
  }

  @Test
  void a_feature_that_throws_keeps_its_alarms_and_other_features_are_still_checked() {
    var first = AlarmKind.critical("first");
    var second = AlarmKind.critical("second");
    var results = new ArrayDeque<>(List.of(List.of(new Trouble(first, "a", "it fails"))));
    List<Trouble> later = new ArrayList<>();
    List<AlarmSource> sources =
        List.of(
            new AlarmSource(List.of(first), results::remove),
            new AlarmSource(List.of(second), () -> later));
    var watch = new FeatureWatch(alarms, new ManualClock());
    watch.check(sources);
    later.add(new Trouble(second, "b", "it fails too"));

    watch.check(sources);

    assertThat(alarms.active()).extracting(Alarm::subject).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void an_alarm_is_raised_only_after_enough_consecutive_bad_checks() {
    see("a", 20, DROPS.raiseAfter() - 1);
    see("a", 9.5, 1);
    see("a", 20, DROPS.raiseAfter() - 1);
    List<String> before = List.copyOf(events);

    see("a", 30, 1);

    assertThat(before).isEmpty();
    assertThat(events).containsExactly("raised a at 30.0");
    assertThat(alarms.active(DROPS)).isEqualTo(1);
    assertThat(alarms.active())
        .singleElement()
        .satisfies(
            alarm -> {
              assertThat(alarm.name()).isEqualTo("messages-dropped");
              assertThat(alarm.message()).isEqualTo("it drops");
              assertThat(alarm.threshold()).isEqualTo(10);
              assertThat(alarm.clearedAt()).isNull();
            });
  }

  @Test
  void an_alarm_is_cleared_after_enough_good_checks_but_not_by_borderline_values() {
    see("a", 20, DROPS.raiseAfter());

    see("a", 9.5, 100);
    see("a", 1, DROPS.clearAfter() - 1);
    see("a", 10, 1);
    see("a", 1, DROPS.clearAfter() - 1);
    List<String> before = List.copyOf(events);
    see("a", 1, 1);

    assertThat(before).hasSize(1);
    assertThat(events).hasSize(2).last().asString().startsWith("cleared a at 1970-");
    assertThat(alarms.active()).isEmpty();
  }

  @Test
  void each_subject_has_its_own_alarm_which_is_cleared_when_the_subject_disappears() {
    see("a", 20, DROPS.raiseAfter());
    see("b", 20, DROPS.raiseAfter());
    int both = alarms.active(DROPS);

    alarms.keepOnly(DROPS, List.of("b"));

    assertThat(both).isEqualTo(2);
    assertThat(alarms.active()).extracting(Alarm::subject).containsExactly("b");
    assertThat(events).hasSize(3).last().asString().startsWith("cleared a");
  }

  @Test
  void an_active_alarm_shows_the_latest_value_and_message() {
    see("a", 20, DROPS.raiseAfter());
    alarms.report(DROPS, "a", "pump", true, false, 50, 10, () -> "worse");
    assertThat(alarms.active().getFirst())
        .extracting(Alarm::value, Alarm::clientId, Alarm::message)
        .containsExactly(50.0, "pump", "worse");

    see("a", 1, 1);
    assertThat(alarms.active().getFirst().message()).startsWith("back to normal");
    assertThat(events).containsExactly("raised a at 20.0");
  }

  @Test
  void the_alarm_of_a_feature_lasts_as_long_as_its_trouble() {
    AlarmKind outage = AlarmKind.outage("pump-failing");
    List<Trouble> both = List.of(new Trouble(outage, null, "all"), new Trouble(outage, "b", "b"));
    see("a", 20, DROPS.raiseAfter());
    for (int i = 0; i < outage.raiseAfter(); i++) {
      assertThat(alarms.active(outage)).isZero();
      alarms.replace(List.of(outage), both);
    }
    assertThat(alarms.active(outage)).isEqualTo(2);

    alarms.replace(List.of(outage), both.subList(1, 2));

    assertThat(alarms.active()).extracting(Alarm::subject).containsExactly("a", "b");
  }

  @Test
  void a_flood_of_alarms_from_all_rule_conditions_leaves_room_for_node_alarms() {
    AlarmKind kind = ValueConditions.OUT_OF_RANGE;
    List<Trouble> flood =
        IntStream.range(0, 4_400).mapToObj(i -> new Trouble(kind, "s" + i, "warm")).toList();

    new FeatureWatch(alarms, new ManualClock())
        .check(List.of(new AlarmSource(List.of(kind), () -> flood)));
    see("a", 20, DROPS.raiseAfter());

    assertThat(alarms.active(kind)).isEqualTo(4_400);
    assertThat(alarms.active(DROPS)).isOne();
  }
}
