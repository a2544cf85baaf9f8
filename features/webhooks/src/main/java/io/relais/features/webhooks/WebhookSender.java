package io.relais.features.webhooks;

import io.relais.connectors.http.Requests;
import io.relais.rules.Failures;
import io.relais.rules.LastError;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Worker;
import io.relais.runtime.delivery.Action;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.delivery.DeliveryMachine;
import io.relais.runtime.delivery.Verdict;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes batches from a webhook's queue, sends them, and counts the outcome of each event.
///
/// Owner: the webhook's thread. Any thread may call [#problem] and [#onStopping].
final class WebhookSender {
  private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  /// How often a waiting sender checks for new settings, and for an operator's request to skip a
  /// failing event.
  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  /// The counters and failures, which survive a change of the settings. May be read from any
  /// thread.
  static final class Tally {
    final Failures failures;
    final GivenUpEvents givenUp;
    final AtomicLong sent = new AtomicLong();
    final AtomicLong retries = new AtomicLong();
    // These two count the events that were given up, but could not be set aside.
    final AtomicLong failed = new AtomicLong();
    final AtomicLong refused = new AtomicLong();
    volatile @Nullable LastError lastError;

    Tally(Backlog backlog, Clock clock) {
      givenUp = new GivenUpEvents(backlog, clock);
      failures = new Failures(clock);
    }
  }

  final WebhookSettings settings;
  private final EventQueue queue;
  private final Tally tally;
  private final Bisector.Attempt<Occurrence> service;
  private final Clock clock;
  private final DeliveryMachine delivery;
  private final Interval givenUpLog;
  private final Bisector<Occurrence> batches =
      new Bisector<>(Requests.BODY_BYTES, event -> event.message.bytes(), event -> event);
  private volatile boolean isStopping;
  private long batchDueNanos;
  private int attempts; // consecutive failed attempts
  private long attemptedBelow; // end (exclusive) of the event numbers in the first failed attempt

  WebhookSender(
      WebhookSettings settings,
      EventQueue queue,
      Tally tally,
      Bisector.Attempt<Occurrence> service,
      Clock clock) {
    this.settings = settings;
    this.queue = queue;
    this.tally = tally;
    this.service = service;
    this.clock = clock;
    var backoff = new Backoff(settings.retryWait(), Duration.ofMinutes(1));
    delivery = new DeliveryMachine(clock, backoff, PROBE_PAUSE, Backoff.jitter(clock));
    queue.forEachRange(delivery::onQueued);
    // Tell `delivery` the next sequence number that the queue will assign. The newest events may
    // already have been delivered, and it must not treat their numbers as waiting.
    delivery.onQueued(queue.end(), queue.end());
    givenUpLog = new Interval(clock, Duration.ofMinutes(1));
    batchDueNanos = clock.nanos();
  }

  /// Sends at most one batch.
  ///
  /// @return the delay before the next step. The caller should cut the delay short when a new event
  ///   arrives
  Duration step() throws InterruptedException {
    if (!commit()) {
      tally.failures.setWaiting(false, tally.givenUp.problem());
      return PAUSE_MAX;
    }
    long now = clock.nanos();
    if (queue.isEmpty()) {
      batchDueNanos = now + settings.batchTime().toNanos();
    }
    queue.collect(delivery::onRemoved);
    if (queue.isEmpty()) {
      attempts = 0;
      tally.failures.setWaiting(false);
      return Worker.UNTIL_WOKEN;
    }
    if (batchDueNanos - now > 0 && !isStopping && queue.size() < settings.batchEvents()) {
      return Duration.ofNanos(batchDueNanos - now);
    }
    batchDueNanos = now;
    delivery.onQueued(queue.first(), queue.end());
    if (!delivery.canSkip()) {
      // An operator's pending request to skip an event was meant for an earlier outage.
      tally.failures.cancelSkip();
    }
    return switch (tally.failures.wantsSkip() ? delivery.nextToSkip() : delivery.next()) {
      case Action.Wait(Duration time) -> time.compareTo(PAUSE_MAX) < 0 ? time : PAUSE_MAX;
      case Action.Send send -> {
        Action.Send batch = send.limit(settings.batchEvents());
        List<Occurrence> events = queue.range(batch.from(), batch.below(), settings.scope());
        if (events.isEmpty()) {
          yield PAUSE_MAX;
        }
        send(batch.limit(events.size()), events.stream().filter(Occurrence::isInScope).toList());
        commit();
        tally.failures.setWaiting(delivery.problem() != null);
        yield Duration.ZERO;
      }
    };
  }

  /// Lets the store delete the finished messages, once those that were given up are set aside.
  ///
  /// @return false if they cannot be set aside now
  private boolean commit() throws InterruptedException {
    boolean isSafe = tally.givenUp.setAside();
    if (isSafe) {
      queue.commit();
    }
    return isSafe;
  }

  private void send(Action.Send send, List<Occurrence> events) throws InterruptedException {
    if (events.isEmpty()) {
      remove(send.from(), send.below());
      return;
    }
    if (attempts == 0) {
      attemptedBelow = send.below();
    } else if (send.purpose() != Action.Purpose.PROBE) {
      tally.retries.incrementAndGet();
    }
    Map<Occurrence, String> refusals = new LinkedHashMap<>();
    Answer answer;
    long startNanos = clock.nanos();
    try {
      batches.write(0, send.below(), events, service, refusals::put);
      answer = answer(events, refusals);
    } catch (Sink.TryLater e) {
      answer = new Answer.NotNow(String.valueOf(e.getMessage()), e.pause());
    } catch (IOException e) {
      answer = new Answer.NoAnswer(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      String reason = reportInternalError(settings.name(), e);
      if (!events.getFirst().isStored()) {
        giveUp(send.from(), reason, tally.failed);
        return;
      }
      answer = new Answer.NoAnswer(reason);
    }
    delivery.onSent(send);
    delivery.onTimed(send, answer, Duration.ofNanos(clock.nanos() - startNanos));
    Verdict verdict = delivery.onAnswer(send, answer);
    switch (verdict) {
      case KEEP -> onFailure(send.purpose());
      case SKIP -> onSkipped(events.getFirst(), ((Answer.Failure) answer).reason());
      case SETTLE -> {
        tally.sent.addAndGet((long) events.size() - refusals.size());
        refusals.forEach((event, reason) -> onGivenUp(event, reason, tally.refused));
      }
    }
    if (verdict != Verdict.KEEP) {
      queue.remove(send.from(), send.below());
      attempts = 0;
    }
  }

  /// @return the reason for operators
  static String reportInternalError(String webhook, RuntimeException error) {
    LOG.error("The webhook {} has failed because of an internal error", webhook, error);
    return "An internal error occurred; see the log";
  }

  private static Answer answer(List<Occurrence> events, Map<Occurrence, String> refusals) {
    if (refusals.size() == events.size()) {
      return new Answer.Refused(refusals.values().iterator().next());
    }
    return refusals.isEmpty() ? Answer.TAKEN : Answer.TAKEN_IN_PART;
  }

  private void onFailure(Action.Purpose purpose) throws InterruptedException {
    String problem = delivery.problem();
    // After a refused retry, later events are sent to test whether the service works at all. Both
    // requests count as one attempt, so count the attempt only when both have failed.
    if (problem == null
        || purpose == Action.Purpose.ISOLATE
        || delivery.state() == DeliveryMachine.State.PROBING) {
      return;
    }
    tally.lastError = new LastError(problem, clock.instant());
    boolean isRefused = delivery.state() == DeliveryMachine.State.REFUSED;
    if (++attempts == settings.attempts()) {
      String reason = "%s, after %d attempts".formatted(problem, attempts);
      boolean hasGivenUp = true;
      while (hasGivenUp && queue.first() < attemptedBelow) {
        hasGivenUp = giveUp(queue.first(), reason, isRefused ? tally.refused : tally.failed);
      }
      attempts = 0;
      delivery.resume();
    }
    // Give up on the oldest events in memory while the service refuses them and the queue is nearly
    // full. Otherwise, a new event that the service would accept could never be queued.
    while (isRefused
        && queue.firstInMemory() < queue.end()
        && queue.isNearlyFull(settings.queueEvents())) {
      giveUp(queue.firstInMemory(), problem, tally.refused);
    }
  }

  /// @return false if the event stays, because it is a stored message that is not available
  private boolean giveUp(long number, String reason, AtomicLong counter)
      throws InterruptedException {
    List<Occurrence> found = queue.range(number, number + 1, settings.scope());
    for (Occurrence event : found) {
      remove(number, number + 1);
      if (event.isInScope()) {
        onGivenUp(event, reason, counter);
      }
    }
    return !found.isEmpty();
  }

  private void remove(long from, long below) {
    queue.remove(from, below);
    delivery.onRemoved(from, below);
    if (queue.isEmpty()) {
      attempts = 0;
    }
  }

  private void onGivenUp(Occurrence event, String reason, AtomicLong counter) {
    tally.failures.onRefused(event.message.topic(), event.message.payload(), reason);
    tally.givenUp.add(event, reason, counter);
    tally.lastError = new LastError(reason, clock.instant());
    if (givenUpLog.tryStart()) {
      LOG.warn("The webhook {} is setting events aside: {}", settings.name(), reason);
    }
  }

  private void onSkipped(Occurrence event, String reason) {
    tally.failures.takeSkip();
    tally.failures.onSkipped(event.message.topic(), event.message.payload(), reason);
    tally.givenUp.add(event, reason, tally.failed);
  }

  /// Whether the service is down, or has asked for a pause.
  boolean isPaused() {
    return delivery.state() == DeliveryMachine.State.PAUSED;
  }

  /// Stops waiting for batches to fill.
  void onStopping() {
    isStopping = true;
  }

  @Nullable String problem() {
    String problem = tally.givenUp.problem();
    return problem == null ? delivery.outage() : problem;
  }
}
