package io.relais.connectors.aside;

import static java.util.Objects.requireNonNullElse;

import io.relais.connectors.Destination;
import io.relais.connectors.Remote;
import io.relais.connectors.aside.RetrySchedule.Purpose;
import io.relais.connectors.aside.RetrySchedule.Step;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.Parts;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.SetAsideMessage.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Retries the set-aside messages of a sink or webhook as the [RetrySchedule] says, and records the
/// results in the store.
///
/// Owner: the thread that sends to the destination. Any thread may call [#problem]. Limits: one
/// page of messages is in memory.
public final class SetAsideRetries {
  private static final Logger LOG = LoggerFactory.getLogger(SetAsideRetries.class);

  /// Sends set-aside messages to the server.
  public interface Sender {
    /// Tries the first messages, at least one.
    ///
    /// @param itemsMax the number of points or events at which to stop
    Result send(List<SetAsideMessage> messages, int itemsMax) throws InterruptedException;
  }

  /// What has happened to the first messages of a page.
  public sealed interface Result {
    /// The number of messages that were tried.
    int tried();
  }

  /// The server has accepted all messages that are not among the `refusals`.
  ///
  /// @param acceptedItems includes the accepted points of messages that were refused in part
  public record Answered(
      int tried, List<Refusal> refusals, long acceptedItems, List<Command.Written> written)
      implements Result {}

  /// No message is known to have arrived.
  public record Failed(int tried, IOException cause) implements Result {}

  private final SetAsideStore store;
  private final RetrySchedule schedule;
  private volatile @Nullable String requestFailure;

  /// @param isAutomatic whether messages are also retried without an operator's request
  /// @param itemsMax the number of points or events in a full batch
  public SetAsideRetries(SetAsideStore store, Clock clock, boolean isAutomatic, int itemsMax) {
    this.store = store;
    schedule = new RetrySchedule(clock, Backoff.jitter(clock), isAutomatic, itemsMax);
  }

  /// Sends at most one batch.
  ///
  /// @return whether anything was due
  public boolean step(Sender sender) throws InterruptedException {
    SetAsideList list = store.list();
    if (!list.isRetrying()) {
      requestFailure = null;
    }
    Step step = schedule.next(list);
    if (step == null) {
      return false;
    }
    try {
      List<SetAsideMessage> page = store.read(step.from(), step.below(), step.items());
      if (page.isEmpty()) {
        schedule.onEnd(step);
        settle(list, step, step.below(), List.of(), new Answered(0, List.of(), 0, List.of()));
      } else {
        Result result = sender.send(page, step.items());
        onResult(list, step, page.subList(0, result.tried()), result);
      }
    } catch (IOException e) {
      LOG.warn(
          "Cannot retry the set-aside messages of the {} now: {}",
          Destination.of(list.destination()),
          e.getMessage());
      schedule.pause(Duration.ZERO);
    }
    return true;
  }

  /// Returns why the retry that an operator has requested is waiting, or null.
  public @Nullable String problem() {
    return requestFailure;
  }

  private void onResult(SetAsideList list, Step step, List<SetAsideMessage> tried, Result result)
      throws IOException, InterruptedException {
    // If several messages fail together, one of them may be the cause while the server works.
    requestFailure =
        step.purpose() == Purpose.REQUESTED
                && result instanceof Failed failure
                && (tried.size() == 1 || failure.cause instanceof Sink.TryLater)
            ? String.valueOf(failure.cause.getMessage())
            : null;
    SetAsideMessage last = tried.getLast();
    long below = last.id() + 1;
    switch (result) {
      case Answered answer -> {
        schedule.onAnswer(step, below, answer.acceptedItems > 0, !answer.refusals.isEmpty());
        settle(list, step, below, tried, answer);
      }
      case Failed(int unused, Sink.TryLater later) -> schedule.pause(later.pause());
      case Failed failed when tried.size() > 1 -> schedule.onFailure(failed.tried);
      case Failed unused -> {
        schedule.onFailureOfOne(step, below);
        // Only a requested retry replaces the reason, so that an outage does not erase them all.
        String reason = requireNonNullElse(requestFailure, last.reason());
        var refusal = new Refusal(last.id(), reason, last.retryState());
        settle(list, step, below, tried, new Answered(1, List.of(refusal), 0, List.of()));
      }
    }
  }

  /// Writes nothing if an automatic retry has changed nothing, which spares SD cards.
  private void settle(
      SetAsideList list, Step step, long triedBelow, List<SetAsideMessage> tried, Answered answer)
      throws IOException, InterruptedException {
    Map<Long, Refusal> refusals = new HashMap<>();
    answer.refusals.forEach(refusal -> refusals.put(refusal.id(), refusal));
    long[] delivered =
        tried.stream()
            .mapToLong(SetAsideMessage::id)
            .filter(id -> !refusals.containsKey(id))
            .toArray();
    List<Refusal> changed = new ArrayList<>();
    for (SetAsideMessage message : tried) {
      Refusal refusal = refusals.get(message.id());
      String reason = refusal == null ? "" : Remote.oneLine(refusal.reason());
      if (refusal != null
          && !(reason.equals(message.reason())
              && Arrays.equals(refusal.retryState(), message.retryState()))) {
        changed.add(new Refusal(message.id(), reason, refusal.retryState()));
      }
    }
    // An entry of a cluster's log has room for only so many reasons.
    List<List<Refusal>> parts =
        Parts.of(
            changed, refusal -> (long) refusal.reason().length() + refusal.retryState().length);
    for (int i = 1; i < parts.size(); i++) {
      store.submit(
          new Command.SettleSetAside(
              list.destination(), -1, 0, new long[0], parts.get(i), List.of()));
    }
    boolean isRequested = step.purpose() == Purpose.REQUESTED;
    if (isRequested || delivered.length > 0 || !changed.isEmpty()) {
      store.submit(
          new Command.SettleSetAside(
              list.destination(),
              isRequested ? list.request().number() : -1,
              triedBelow,
              delivered,
              parts.isEmpty() ? List.of() : parts.getFirst(),
              answer.written));
    }
  }
}
