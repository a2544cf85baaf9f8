package io.relais.broker.session;

import java.util.LinkedHashSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Paces the permission rechecks of connected clients. Only a few rechecks run at once, and the
/// next starts when one has finished. Rechecks therefore adapt to the speed of the authorization
/// service, and leave capacity for the requests that clients are waiting for.
///
/// If the service hangs, each recheck holds its slot for the whole timeout, while the waiting
/// clients keep permissions that may have been revoked. So each failure adds slots, until the
/// failures stop.
///
/// Owner: one loop. Limits: one entry per session. All loops together have [#SLOTS] slots, or up to
/// [#SLOTS_MAX] during failures. Each loop has at least one slot.
final class RecheckQueue {
  static final int SLOTS = 16;
  static final int SLOTS_MAX = 1_024;
  private static final int SLOTS_PER_FAILURE = 3;
  private static final long RECOVERY_MILLIS = 1_000;

  interface Recheck {
    /// @param done the callback that must be called exactly once, on the loop. Pass false if an
    ///   authorization policy could not decide
    void run(Consumer<Boolean> done);
  }

  private final LinkedHashSet<Recheck> waiting = new LinkedHashSet<>();
  private final int usualSlots;
  private final int slotsMax;
  private final LongSupplier millis;
  private long lastFailureMillis;
  private int slots;
  private int running;
  private boolean isStarting;

  /// @param loops how many loops share the slots
  RecheckQueue(int loops, LongSupplier millis) {
    this.millis = millis;
    usualSlots = Math.ceilDiv(SLOTS, loops);
    slotsMax = Math.ceilDiv(SLOTS_MAX, loops);
    slots = usualSlots;
  }

  /// Queues a recheck. A recheck that is already waiting keeps its position.
  void add(Recheck recheck) {
    if (running == 0) {
      slots = usualSlots;
    }
    waiting.add(recheck);
    startNext();
  }

  void remove(Recheck recheck) {
    waiting.remove(recheck);
  }

  private void startNext() {
    if (isStarting) {
      return; // reentrant call from a synchronous recheck; the `while` below continues
    }
    isStarting = true;
    try {
      while (running < slots && !waiting.isEmpty()) {
        running++;
        waiting.removeFirst().run(this::onDone);
      }
    } finally {
      isStarting = false;
    }
  }

  private void onDone(boolean isDecided) {
    running--;
    if (!isDecided) {
      lastFailureMillis = millis.getAsLong();
      slots = Math.min(slotsMax, slots + SLOTS_PER_FAILURE);
    } else if (millis.getAsLong() - lastFailureMillis > RECOVERY_MILLIS) {
      // Reduce the slots only after `RECOVERY_MILLIS` without a failure, because some rechecks
      // succeed even while the authorization service is down.
      slots = usualSlots;
    }
    startNext();
  }
}
