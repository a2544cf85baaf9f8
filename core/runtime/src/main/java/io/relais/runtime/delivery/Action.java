package io.relais.runtime.delivery;

import io.relais.runtime.Worker;
import java.time.Duration;

/// What a sender should do next.
public sealed interface Action {
  /// There is nothing to do until the next event.
  Action IDLE = new Wait(Worker.UNTIL_WOKEN);

  /// Call [DeliveryMachine#next] again after this time, or after an event.
  record Wait(Duration time) implements Action {}

  /// Send the items of a range, or as many of its first items as fit into one attempt.
  record Send(long from, long below, Purpose purpose) implements Action {
    public Send limit(long items) {
      return new Send(from, from + Math.min(items, below - from), purpose);
    }

    /// Marks the attempt as a last try, so that a refusal is final. Use this if the sender knows
    /// something that the [DeliveryMachine] cannot know: that the server accepted later items
    /// before the machine was created.
    public Send asLastTry() {
      return new Send(from, below, Purpose.LAST_TRY);
    }
  }

  enum Purpose {
    NORMAL,
    /// A retry of the first refused items. They are sent before later items, so the order is
    /// preserved if the cause of the refusal is gone.
    REPEAT,
    /// Items that follow the refused items, sent to find out whether the server accepts anything.
    PROBE,
    /// The final attempt for refused items. The server has accepted a later item, so another
    /// refusal is final. The items are sent once more because the server may have been fixed in the
    /// meantime.
    LAST_TRY,
    /// An attempt to find out which item of a failing batch causes the failure, because an operator
    /// has asked to skip that item.
    ISOLATE
  }
}
