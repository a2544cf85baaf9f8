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
  void it_allows_the_first_time_and_then_one_in_each_period() {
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
  void a_long_pause_saves_nothing_up() {
    clock.advance(Duration.ofDays(1));
    assertThat(interval.tryStart()).isTrue();
    assertThat(interval.tryStart()).isFalse();
  }

  @Test
  void the_time_of_day_ends_no_period() {
    interval.endAfter(Duration.ofSeconds(3));
    clock.set(clock.instant().plusSeconds(60));
    assertThat(interval.tryStart()).isFalse();
    clock.advance(Duration.ofSeconds(3));
    assertThat(interval.tryStart()).isTrue();
  }
}
