package io.relais.features.telemetry.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.history.Growth;
import io.relais.spi.Units;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GrowthAlarmTest {
  private static final long MIB = 1 << 20;

  private final GrowthAlarm alarm = new GrowthAlarm();

  /// A history that has grown by 100 MiB per day for a week.
  private static Growth withRoomFor(int days, Duration retention) {
    return new Growth(5_000 * MIB, 700 * MIB, Duration.ofDays(7), days * 100L * MIB, retention);
  }

  @Test
  void the_alarm_comes_a_month_before_the_disk_is_full_and_stays_until_there_is_clearly_room() {
    assertThat(alarm.check(withRoomFor(31, Units.NEVER))).isEmpty();

    assertThat(alarm.check(withRoomFor(29, Units.NEVER)).getFirst().message())
        .contains("has 5000 MiB", "100 MiB per day", "full in 29 days");
    assertThat(alarm.check(withRoomFor(31, Units.NEVER))).hasSize(1);
    assertThat(alarm.check(withRoomFor(46, Units.NEVER))).isEmpty();
  }

  @Test
  void a_retention_that_stops_the_growth_in_time_raises_no_alarm() {
    assertThat(alarm.check(withRoomFor(20, Duration.ofDays(10)))).isEmpty();
    assertThat(alarm.check(withRoomFor(20, Duration.ofDays(90)))).hasSize(1);
  }

  @Test
  void a_burst_raises_the_alarm_only_if_it_takes_a_thirtieth_of_the_room() {
    Duration minute = Duration.ofMinutes(1);

    assertThat(alarm.check(new Growth(99 * MIB, 99 * MIB, minute, 3_000 * MIB, Units.NEVER)))
        .isEmpty();
    assertThat(alarm.check(new Growth(101 * MIB, 101 * MIB, minute, 3_000 * MIB, Units.NEVER)))
        .singleElement()
        .matches(trouble -> trouble.message().contains("less than two hours"));
  }

  @Test
  void the_first_points_of_a_history_count_as_the_growth_of_an_hour() {
    var growth = new Growth(MIB, MIB, Duration.ofSeconds(5), 3_000 * MIB, Units.NEVER);

    assertThat(growth.bytesPerDay()).isEqualTo(24 * MIB);
  }

  @Test
  void a_history_in_memory_is_reported_from_half_full_until_there_is_clearly_room() {
    assertThat(alarm.checkMemory(0.49)).isEmpty();

    assertThat(alarm.checkMemory(0.5).getFirst().message()).contains("50% full", "memory-bytes");
    assertThat(alarm.checkMemory(0.45)).hasSize(1);
    assertThat(alarm.checkMemory(0.39)).isEmpty();
  }

  @Test
  void a_history_in_memory_or_without_growth_does_not_fill_the_disk() {
    assertThat(alarm.check(null)).isEmpty();
    assertThat(alarm.check(new Growth(MIB, 0, Duration.ofDays(7), 0, Units.NEVER))).isEmpty();
  }

  @Test
  void there_is_no_forecast_beyond_ten_years() {
    Duration day = Duration.ofDays(1);

    assertThat(new Growth(MIB, MIB, day, 3_600 * MIB, Units.NEVER).untilFull()).hasDays(3_600);
    assertThat(new Growth(MIB, MIB, day, 3_700 * MIB, Units.NEVER).untilFull()).isNull();
  }
}
