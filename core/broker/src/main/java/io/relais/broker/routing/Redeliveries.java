package io.relais.broker.routing;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Paces the messages that a member of a group without a queue has left behind. They have no
/// publisher that could be slowed down, and a link to another node would drop a large burst.
///
/// Owner: one loop. Limits: the messages come from backlogs, and each pause ends with at least one
/// redelivery.
final class Redeliveries {
  static final long PAUSE_MILLIS = 50;

  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
  private final BooleanSupplier isLinkBehind;
  private final Consumer<Runnable> afterPause;
  private boolean isPaused;

  /// @param isLinkBehind whether a link that the loop has just used is behind
  Redeliveries(BooleanSupplier isLinkBehind, Consumer<Runnable> afterPause) {
    this.isLinkBehind = isLinkBehind;
    this.afterPause = afterPause;
  }

  void add(Runnable redelivery) {
    waiting.add(redelivery);
    if (!isPaused) {
      resume();
    }
  }

  private void resume() {
    isPaused = false;
    for (Runnable next; !isPaused && (next = waiting.poll()) != null; ) {
      next.run();
      if (isLinkBehind.getAsBoolean()) {
        isPaused = true;
        afterPause.accept(this::resume);
      }
    }
  }
}
