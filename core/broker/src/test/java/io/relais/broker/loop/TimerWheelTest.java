package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimerWheelTest {
  private static final long START = 1_000_000_000;

  private final TimerWheel wheel = new TimerWheel();
  private final List<Long> called = new ArrayList<>();
  private long now = START;

  private final class Deadline implements TimerWheel.Timed {
    final TimerWheel.Entry entry = new TimerWheel.Entry(this);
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
    wheel.schedule(new Deadline(START + 3_000).entry, now);

    advanceTime(10_000);

    assertThat(called).hasSize(1);
    assertThat(called.getFirst() - START).isBetween(3_000L, 3_000L + 2 * Loop.TICK_MILLIS);
  }

  @Test
  void a_deadline_beyond_one_rotation_of_the_wheel_fires_on_time() {
    wheel.schedule(new Deadline(START + 400_000).entry, now);

    advanceTime(500_000);

    assertThat(called).hasSize(1);
    assertThat(called.getFirst() - START).isBetween(400_000L, 400_000L + 2 * Loop.TICK_MILLIS);
  }

  @Test
  void a_postponed_deadline_fires_at_its_new_time() {
    var moving = new Deadline(START + 2_000);
    wheel.schedule(moving.entry, now);
    advanceTime(1_000);
    moving.at = START + 9_000;

    advanceTime(20_000);

    assertThat(called).hasSize(1);
    assertThat(called.getFirst() - START).isBetween(9_000L, 9_000L + 2 * Loop.TICK_MILLIS);
  }

  @Test
  void a_cancelled_deadline_never_fires() {
    var gone = new Deadline(START + 2_000);
    wheel.schedule(gone.entry, now);
    gone.at = Long.MAX_VALUE;

    advanceTime(300_000);

    assertThat(called).isEmpty();
  }

  @Test
  void a_cancelled_entry_leaves_the_wheel_and_the_others_in_its_slot_stay() {
    List<Deadline> all = Stream.generate(() -> new Deadline(START + 2_000)).limit(3).toList();
    all.forEach(deadline -> wheel.schedule(deadline.entry, now));

    all.get(1).entry.cancel();
    advanceTime(10_000);

    assertThat(all)
        .extracting(deadline -> deadline.at)
        .containsExactly(Long.MAX_VALUE, START + 2_000, Long.MAX_VALUE);
  }

  @Test
  void distant_deadlines_survive_a_pause_of_a_whole_rotation() {
    wheel.advance(now);
    wheel.schedule(new Deadline(START + 400_000).entry, now);

    for (int ticks = 500; ticks < 503; ticks++) {
      now += (long) ticks * Loop.TICK_MILLIS;
      wheel.advance(now);
    }
    advanceTime(400_000);

    assertThat(called).hasSize(1);
  }

  private void advanceTime(long millis) {
    long end = now + millis;
    while (now < end) {
      now += Loop.TICK_MILLIS;
      wheel.advance(now);
    }
  }
}
