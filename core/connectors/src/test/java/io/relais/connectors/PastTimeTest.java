package io.relais.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.time.CalendarTime;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PastTimeTest {
  private final ManualClock clock = new ManualClock();
  private long logTimeMillis = clock.millis();
  private final CalendarTime calendar = startNode();

  private CalendarTime startNode() {
    return new CalendarTime(clock, () -> logTimeMillis, Map::of, null, logTimeMillis + 1);
  }

  private void run(Duration time) {
    clock.advance(time);
    logTimeMillis += time.toMillis();
  }

  private PastTime now() {
    return PastTime.of(clock.instant(), calendar, logTimeMillis);
  }

  @ParameterizedTest
  @ValueSource(ints = {-4, 4})
  void the_age_stays_the_same_when_the_clock_is_corrected(int hours) {
    run(Duration.ofSeconds(10));
    PastTime time = now();
    run(Duration.ofSeconds(5));

    clock.set(clock.instant().plus(Duration.ofHours(hours)));

    assertThat(time.corrected(calendar)).isEqualTo(clock.instant().minusSeconds(5));
  }

  @ParameterizedTest
  @ValueSource(ints = {-900, 0, 900})
  void the_time_stays_exact_after_a_drift_and_a_downtime(int driftMillis) {
    run(Duration.ofSeconds(10));
    clock.set(clock.instant().plusMillis(driftMillis));
    Instant before = clock.instant();
    PastTime time = now();

    clock.advance(Duration.ofHours(1));

    assertThat(time.corrected(startNode())).isEqualTo(before);
  }

  @Test
  void a_time_that_has_passed_keeps_its_age() {
    run(Duration.ofSeconds(10));
    Instant earlier = clock.instant().minusSeconds(3);

    assertThat(PastTime.of(earlier, calendar, logTimeMillis).corrected(calendar))
        .isEqualTo(earlier);
  }
}
