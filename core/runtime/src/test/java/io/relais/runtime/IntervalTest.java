package io.relais.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IntervalTest {
  private final ManualClock clock = new ManualClock();
  private final Interval interval = new Interval(clock, Duration.ofSeconds(10));

  @Test
  void the_first_start_is_allowed_and_then_one_per_period() {
    List<Integer> allowed = new ArrayList<>();
    for (int second = 0; second < 25; second++) {
      if (interval.tryStart()) {
        allowed.add(second);
      }
      clock.advance(Duration.ofSeconds(1));
    }
    assertThat(allowed).containsExactly(0, 10, 20);
  }

  @Test
  void a_long_pause_does_not_accumulate_starts() {
    clock.advance(Duration.ofDays(1));
    assertThat(interval.tryStart()).isTrue();
    assertThat(interval.tryStart()).isFalse();
  }

  @Test
  void changing_the_wall_clock_does_not_end_a_period() {
    interval.endAfter(Duration.ofSeconds(3));
    clock.set(clock.instant().plusSeconds(60));
    assertThat(interval.tryStart()).isFalse();
    clock.advance(Duration.ofSeconds(3));
    assertThat(interval.tryStart()).isTrue();
  }
}
