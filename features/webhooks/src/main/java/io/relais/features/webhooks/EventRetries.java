package io.relais.features.webhooks;

import io.relais.connectors.aside.SetAsideRetries;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.connectors.http.Requests;
import io.relais.runtime.Clock;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.storage.Message;
import io.relais.storage.SetAsideMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Sends a webhook's set-aside events again when an operator requests it.
///
/// Owner: the webhook's thread.
final class EventRetries {
  private final String name;
  private final WebhookScope scope;
  private final SetAsideStore store;
  private final SetAsideRetries retries;
  private final Bisector.Attempt<Occurrence> service;
  private final AtomicLong sent;
  private final Bisector<Occurrence> batches =
      new Bisector<>(Requests.BODY_BYTES, event -> event.message.bytes(), event -> event);
  private long waitingId; // the last event that has waited for the end of an outage
  private long sentBeforeWait;

  /// @param sent counts the events that the service accepts
  EventRetries(
      WebhookSettings settings,
      SetAsideStore store,
      Bisector.Attempt<Occurrence> service,
      AtomicLong sent,
      Clock clock) {
    name = settings.name();
    scope = settings.scope();
    this.store = store;
    this.service = service;
    this.sent = sent;
    retries = new SetAsideRetries(store, clock, false, settings.batchEvents());
  }

  /// Sends at most one batch.
  ///
  /// @return whether anything was due
  boolean step() throws InterruptedException {
    return scope.problem() == null && retries.step((messages, unused) -> send(messages));
  }

  /// May be called from any thread.
  @Nullable String problem() {
    return retries.problem();
  }

  private SetAsideRetries.Result send(List<SetAsideMessage> page) throws InterruptedException {
    List<SetAsideMessage.Refusal> refusals = new ArrayList<>();
    try {
      List<Message> messages =
          store.unlessOutdated(page.stream().map(SetAsideMessage::message).toList());
      List<Occurrence> events = new ArrayList<>();
      for (int i = 0; i < page.size(); i++) {
        events.add(Occurrence.ofSetAside(page.get(i).withMessage(messages.get(i)), scope));
      }
      batches.write(
          0,
          page.getLast().id() + 1,
          events,
          service,
          (event, reason) ->
              refusals.add(
                  new SetAsideMessage.Refusal(
                      page.get(events.indexOf(event)).id(), reason, SetAsideMessage.NO_STATE)));
    } catch (IOException e) {
      return page.size() > 1 || e instanceof Sink.TryLater
          ? new SetAsideRetries.Failed(page.size(), e)
          : afterFailureOf(page.getFirst(), e);
    } catch (RuntimeException e) {
      return new SetAsideRetries.Failed(
          page.size(), new IOException(WebhookSender.reportInternalError(name, e)));
    }
    int accepted = page.size() - refusals.size();
    sent.addAndGet(accepted);
    return new SetAsideRetries.Answered(page.size(), refusals, accepted, List.of());
  }

  /// The event is at fault if the service responds to an empty array, or has accepted new events
  /// meanwhile. An outage must not use up the event's turn, because nothing retries it later.
  private SetAsideRetries.Result afterFailureOf(SetAsideMessage event, IOException failure)
      throws InterruptedException {
    String reason = String.valueOf(failure.getMessage());
    try {
      var unused = service.send(List.of());
    } catch (Sink.TryLater later) {
      return new SetAsideRetries.Failed(1, later);
    } catch (IOException unused) {
      if (event.id() != waitingId || sent.get() == sentBeforeWait) {
        waitingId = event.id();
        sentBeforeWait = sent.get();
        return new SetAsideRetries.Failed(1, new Sink.TryLater(reason, Duration.ZERO));
      }
    }
    var refusal = new SetAsideMessage.Refusal(event.id(), reason, SetAsideMessage.NO_STATE);
    return new SetAsideRetries.Answered(1, List.of(refusal), 0, List.of());
  }
}
