package io.relais.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Ban;
import io.relais.api.BanKind;
import io.relais.cluster.time.CalendarTime;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BanTimesTest {
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  private final ManualClock clock = new ManualClock();
  private final Instant start = clock.instant();
  private final long nowMillis = clock.millis();
  private final BanTimes times =
      new BanTimes(new CalendarTime(clock, () -> nowMillis, Map::of, null, nowMillis));

  @Test
  void a_user_entered_expiry_keeps_its_calendar_time_after_a_clock_step() {
    Ban ban = ban("admin", null, afterHours(18));

    clock.set(afterHours(4));

    assertThat(times.inCalendarTime(ban).until()).isEqualTo(afterHours(18));
    assertThat(times.inCalendarTime(ban).createdAt()).isEqualTo(afterHours(4));
    assertThat(times.endMillis(ban)).isEqualTo(nowMillis + 14 * HOUR_MILLIS);
  }

  @Test
  void a_ban_for_flapping_keeps_its_duration_after_a_clock_step() {
    Ban ban = ban(BanTimes.BY_FLAPPING, BanTimes.FLAPPING_REASON, afterHours(1));

    clock.set(afterHours(-100));

    assertThat(times.inCalendarTime(ban).until()).isEqualTo(afterHours(-99));
    assertThat(times.endMillis(ban)).isEqualTo(nowMillis + HOUR_MILLIS);
    assertThat(times.keptUntilMillis(ban, nowMillis)).isEqualTo(nowMillis + HOUR_MILLIS);
  }

  @Test
  void a_ban_that_a_wrong_clock_has_ended_is_kept_for_a_day() {
    Ban ban = ban("admin", null, afterHours(18));

    clock.set(afterHours(100_000));

    assertThat(times.endMillis(ban)).isLessThan(nowMillis);
    assertThat(times.keptUntilMillis(ban, nowMillis)).isEqualTo(nowMillis + 24 * HOUR_MILLIS);
  }

  @Test
  void a_ban_without_an_end_is_never_deleted() {
    Ban ban = ban("admin", null, null);

    assertThat(times.endMillis(ban)).isEqualTo(Long.MAX_VALUE);
    assertThat(times.keptUntilMillis(ban, nowMillis)).isEqualTo(Long.MAX_VALUE);
  }

  private Instant afterHours(long hours) {
    return start.plus(Duration.ofHours(hours));
  }

  private Ban ban(String by, @Nullable String reason, @Nullable Instant until) {
    return new Ban("1", BanKind.CLIENT, "press-7", reason, start, until, by);
  }
}
