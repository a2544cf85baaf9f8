package io.relais.features.webhooks;

import io.relais.connectors.Remote;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.Retry;
import io.relais.storage.Parts;
import io.relais.storage.SetAsideMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The events that a webhook has given up on, until the store has set them aside. If the store
/// cannot do that, the QoS 1 and 2 messages of the [Backlog] wait, and the other events are
/// dropped.
///
/// Owner: the webhook's thread. Any thread may call [#problem] and [#dropReason]. Limits: the
/// events of one step of the sender, which does nothing else while events wait here.
final class GivenUpEvents {
  private record GivenUp(SetAsideMessage event, boolean isInBacklog, AtomicLong drops) {}

  private final Backlog backlog;
  private final Clock clock;
  private final Retry retry;
  private final List<GivenUp> waiting = new ArrayList<>();
  private volatile String dropReason = "";

  GivenUpEvents(Backlog backlog, Clock clock) {
    this.backlog = backlog;
    this.clock = clock;
    retry = new Retry(clock, Backoff.DEFAULT);
  }

  /// @param drops counts the event if it is dropped
  void add(Occurrence event, String reason, AtomicLong drops) {
    waiting.add(
        new GivenUp(
            event.toSetAside(clock.millis(), Remote.oneLine(reason)), event.isStored(), drops));
  }

  /// @return whether no event is left
  boolean setAside() throws InterruptedException {
    if (waiting.isEmpty() || !retry.isDue()) {
      return waiting.isEmpty();
    }
    try {
      for (List<GivenUp> part : Parts.of(waiting, givenUp -> givenUp.event.bytes())) {
        backlog.setAside(part.stream().map(GivenUp::event).toList());
        waiting.subList(0, part.size()).clear();
      }
    } catch (IOException e) {
      for (GivenUp givenUp : waiting) {
        if (!givenUp.isInBacklog) {
          dropReason = String.valueOf(e.getMessage());
          givenUp.drops.incrementAndGet();
        }
      }
      waiting.removeIf(givenUp -> !givenUp.isInBacklog);
      retry.onFailure(String.valueOf(e.getMessage()));
    }
    if (waiting.isEmpty()) {
      retry.onSuccess();
    }
    return waiting.isEmpty();
  }

  /// Returns why messages wait to be set aside, or null.
  @Nullable String problem() {
    return retry.problem();
  }

  String dropReason() {
    return dropReason;
  }
}
