package io.relais.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LagTest {
  private final Lag lag = new Lag();

  private boolean isBehind(int second, long applied, long newest) {
    return lag.isBehind(applied, newest, TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void a_busy_node_that_is_always_a_second_late_is_not_behind() {
    for (int second = 1; second < 30; second++) {
      assertThat(isBehind(second, 1_000L * (second - 1), 1_000L * second)).isFalse();
    }
  }

  @Test
  void a_node_that_stays_ten_seconds_late_stays_behind_until_it_catches_up() {
    for (int second = 10; second < 50; second++) {
      assertThat(isBehind(second, second - 10, second))
          .as("at %d s", second)
          .isEqualTo(second > 15);
    }

    assertThat(isBehind(50, 50, 50)).isFalse();
  }
}
