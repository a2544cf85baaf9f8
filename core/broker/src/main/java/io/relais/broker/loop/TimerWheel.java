package io.relais.broker.loop;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A timer wheel for the deadlines of a loop's connections. It advances every [Loop#TICK_MILLIS],
/// so connections need no timers of their own. Deadlines more than one rotation away are checked
/// once per rotation.
///
/// Owner: the loop.
public final class TimerWheel {
  private static final int SLOTS = 512;

  /// An object with a deadline. The deadline may change.
  public interface Timed {
    /// Returns the deadline on the store's clock, or `Long.MAX_VALUE` if there is no deadline.
    long deadlineMillis();

    void onDeadline();
  }

  private final @Nullable List<Timed>[] slots = newSlots();
  private long step = -1;

  @SuppressWarnings({"unchecked", "rawtypes"}) // Java cannot create generic arrays
  private static @Nullable List<Timed>[] newSlots() {
    return new List[SLOTS];
  }

  /// Schedules a call of [Timed#onDeadline]. Add the object again if its deadline moves earlier,
  /// but not if it moves later.
  public void add(Timed timed, long nowMillis) {
    long deadline = timed.deadlineMillis();
    if (deadline == Long.MAX_VALUE) {
      return;
    }
    long steps = Math.max(1, (deadline - nowMillis) / Loop.TICK_MILLIS + 1);
    long at = Math.max(step, nowMillis / Loop.TICK_MILLIS) + Math.min(steps, SLOTS - 1);
    int slot = (int) (at % SLOTS);
    List<Timed> bucket = slots[slot];
    if (bucket == null) {
      bucket = new ArrayList<>(4);
      slots[slot] = bucket;
    }
    bucket.add(timed);
  }

  public void advance(long nowMillis) {
    long to = nowMillis / Loop.TICK_MILLIS;
    if (step < 0 || to - step > SLOTS) {
      step = Math.max(step, to - SLOTS);
    }
    while (step < to) {
      step++;
      int slot = (int) (step % SLOTS);
      List<Timed> bucket = slots[slot];
      if (bucket == null) {
        continue;
      }
      slots[slot] = null;
      for (Timed timed : bucket) {
        if (timed.deadlineMillis() <= nowMillis) {
          timed.onDeadline();
        } else {
          add(timed, nowMillis);
        }
      }
    }
  }
}
