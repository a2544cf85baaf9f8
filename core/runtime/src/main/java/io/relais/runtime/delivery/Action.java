package io.relais.runtime.delivery;

import io.relais.runtime.Worker;
import java.time.Duration;

/// What a sender should do next.
public sealed interface Action {
  /// Nothing is due before the next event.
  Action IDLE = new Wait(Worker.UNTIL_WOKEN);

  /// Ask again after this time, or after an event.
  record Wait(Duration time) implements Action {}

  /// Send the items of a range, or as many from its beginning as fit into one attempt.
  record Send(long from, long below, Purpose purpose) implements Action {
    public Send limit(long items) {
      return new Send(from, from + Math.min(items, below - from), purpose);
    }

    /// For items that the sender knows to be overtaken, from before this machine existed.
    public Send asLastTry() {
      return new Send(from, below, Purpose.LAST_TRY);
    }
  }

  enum Purpose {
    NORMAL,
    /// The first refused items. They go before later ones, so the order holds if the cause is gone.
    REPEAT,
    /// Items behind refused ones, to find out whether the server takes anything.
    PROBE,
    /// The server has taken a later item, so a refusal is final. They are sent once more because it
    /// may have been repaired in between.
    LAST_TRY,
    /// To find the item that an operator wants to skip.
    ISOLATE
  }
}
