package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimerWheelTest {
  private static final long START = 1_000_000_000;

  private final TimerWheel wheel = new TimerWheel();
  private final List<Long> called = new ArrayList<>();
  private long now = START;

  private final class Deadline implements TimerWheel.Timed {
    long at;

    Deadline(long at) {
      this.at = at;
    }

    @Override
    public long deadlineMillis() {
      return at;
    }

    @Override
    public void onDeadline() {
      called.add(now);
      at = Long.MAX_VALUE;
    }
  }

  @Test
  void a_timer_fires_at_the_first_tick_after_its_deadline() {
    wheel.add(new Deadline(START + 3_000), now);

    advanceTime(10_000);

    assertThat(called).hasSize(1);
    assertThat(called.getFirst() - START).isBetween(3_000L, 3_000L + 2 * Loop.TICK_MILLIS);
  }

  @Test
  void a_deadline_beyond_one_rotation_of_the_wheel_fires_on_time() {
    wheel.add(new Deadline(START + 400_000), now);

    advanceTime(500_000);

    assertThat(called).hasSize(1);
    assertThat(called.getFirst() - START).isBetween(400_000L, 400_000L + 2 * Loop.TICK_MILLIS);
  }

  @Test
  void a_postponed_deadline_fires_at_its_new_time() {
    var moving = new Deadline(START + 2_000);
    wheel.add(moving, now);
    advanceTime(1_000);
    moving.at = START + 9_000;

    advanceTime(20_000);

    assertThat(called).hasSize(1);
    assertThat(called.getFirst() - START).isBetween(9_000L, 9_000L + 2 * Loop.TICK_MILLIS);
  }

  @Test
  void a_cancelled_deadline_never_fires() {
    var gone = new Deadline(START + 2_000);
    wheel.add(gone, now);
    gone.at = Long.MAX_VALUE;

    advanceTime(300_000);

    assertThat(called).isEmpty();
  }

  private void advanceTime(long millis) {
    long end = now + millis;
    while (now < end) {
      now += Loop.TICK_MILLIS;
      wheel.advance(now);
    }
  }
}
