package io.relais.broker.session;

import java.util.LinkedHashSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Paces the rechecks of connected clients. Only a few run at once, and the next one starts when
/// one has finished. So rechecks follow the speed of the authorization service, and leave room for
/// the requests that clients are waiting for.
///
/// A service that hangs would hold each slot for its whole timeout, while the waiting clients keep
/// permissions that may have been revoked. So each failure adds slots, until the failures stop.
///
/// Owner: one loop. Limits: one entry per session. All loops together have [#SLOTS] slots, or
/// [#SLOTS_MAX] during failures. Each loop has at least one.
final class RecheckQueue {
  static final int SLOTS = 16;
  static final int SLOTS_MAX = 1_024;
  private static final int SLOTS_PER_FAILURE = 3;
  private static final long RECOVERY_MILLIS = 1_000;

  interface Recheck {
    /// @param done must be called exactly once, on the loop: with false if a policy has failed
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

  /// A recheck that is already waiting keeps its position.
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
      return; // a recheck has finished synchronously, and the loop below continues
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
      slots = usualSlots; // not sooner, because some rechecks succeed without the service
    }
    startNext();
  }
}
