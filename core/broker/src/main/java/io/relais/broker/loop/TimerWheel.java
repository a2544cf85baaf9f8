package io.relais.broker.loop;

import org.jspecify.annotations.Nullable;

/// A timer wheel for the deadlines of a loop's connections. It advances every [Loop#TICK_MILLIS],
/// so connections need no scheduled tasks. Deadlines more than one rotation away are checked once
/// per rotation.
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

  /// An object's entry in the wheel. The entries of a slot form a ring, which starts at an entry
  /// without an object.
  public static final class Entry {
    private final @Nullable Timed timed;
    private Entry previous = this;
    private Entry next = this;

    public Entry(@Nullable Timed timed) {
      this.timed = timed;
    }

    /// Removes the entry from its slot, so that the wheel does not keep its object in memory.
    public void cancel() {
      previous.next = next;
      next.previous = previous;
      previous = this;
      next = this;
    }

    private void insertBefore(Entry other) {
      previous = other.previous;
      next = other;
      previous.next = this;
      other.previous = this;
    }
  }

  private final Entry[] slots = new Entry[SLOTS];
  // the start of the ring that `advance` is processing
  private final Entry due = new Entry(null);
  private long step = -1;

  public TimerWheel() {
    for (int i = 0; i < SLOTS; i++) {
      slots[i] = new Entry(null);
    }
  }

  /// Schedules a call of [Timed#onDeadline], instead of the call that was scheduled before.
  /// Schedule the entry again if its deadline moves earlier. That is unnecessary if it moves later.
  public void schedule(Entry entry, long nowMillis) {
    entry.cancel();
    long deadline = entry.timed == null ? Long.MAX_VALUE : entry.timed.deadlineMillis();
    if (deadline == Long.MAX_VALUE) {
      return;
    }
    long steps = Math.max(1, (deadline - nowMillis) / Loop.TICK_MILLIS + 1);
    long at = Math.max(step, nowMillis / Loop.TICK_MILLIS) + Math.min(steps, SLOTS - 1);
    entry.insertBefore(slots[(int) (at % SLOTS)]);
  }

  public void advance(long nowMillis) {
    long to = nowMillis / Loop.TICK_MILLIS;
    if (step < 0 || to - step > SLOTS) {
      step = Math.max(step, to - SLOTS);
    }
    while (step < to) {
      step++;
      // Take the ring out of its slot, because an entry can be scheduled for that slot again.
      Entry slot = slots[(int) (step % SLOTS)];
      due.insertBefore(slot);
      slot.cancel();
      for (Entry entry = due.next; entry.timed != null; entry = due.next) {
        entry.cancel();
        if (entry.timed.deadlineMillis() <= nowMillis) {
          entry.timed.onDeadline();
        } else {
          schedule(entry, nowMillis);
        }
      }
    }
  }
}
