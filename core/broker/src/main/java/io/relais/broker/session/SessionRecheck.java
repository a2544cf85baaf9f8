package io.relais.broker.session;

import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.outbound.ReadRights;
import io.relais.storage.StoredSubscription;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rechecks the will and the subscriptions of a connected client against the policies that may
/// respond asynchronously. Denied permissions are retried every [#RETRY_MILLIS], because a policy
/// does not report when a permission has been restored.
///
/// Owner: the session's loop.
public final class SessionRecheck implements RecheckQueue.Recheck {
  static final long RETRY_MILLIS = 5_000;

  /// The recheck queues of a loop. They are separate so that urgent rechecks and retries need not
  /// wait for a bulk recheck of all clients, which can take a long time.
  public record Queues(RecheckQueue bulk, RecheckQueue urgent, RecheckQueue retries) {
    public Queues(int loops, LongSupplier millis) {
      this(
          new RecheckQueue(loops, millis),
          new RecheckQueue(loops, millis),
          new RecheckQueue(loops, millis));
    }
  }

  private final SessionStatus session;
  private final ReadRights rights;
  private final @Nullable WillRights will;
  private final Supplier<List<StoredSubscription>> subscriptions;
  private final Runnable onReviewed;
  private final Queues queues;
  // true if everything must be rechecked; false if only a denied will or denied subscriptions are
  // retried
  private boolean isRequested;
  private boolean isRunning;
  private boolean isWillAllowed = true;
  // if a recheck was requested while another was running, the queue to join afterwards
  private @Nullable RecheckQueue next;
  private @Nullable Future<?> retry;

  /// @param onReviewed the callback to run once the policies' decisions about the subscriptions
  ///   have taken effect
  SessionRecheck(
      SessionStatus session,
      ReadRights rights,
      @Nullable WillRights will,
      Supplier<List<StoredSubscription>> subscriptions,
      Runnable onReviewed,
      Queues queues) {
    this.session = session;
    this.rights = rights;
    this.will = will;
    this.subscriptions = subscriptions;
    this.onReviewed = onReviewed;
    this.queues = queues;
  }

  void request(boolean isUrgent) {
    isRequested = true;
    RecheckQueue queue = isUrgent ? queues.urgent : queues.bulk;
    if (!isRunning) {
      queue.add(this);
    } else if (next == null || isUrgent) {
      next = queue;
    }
  }

  @Override
  public void run(Consumer<Boolean> done) {
    leaveQueues();
    isRunning = true;
    boolean isComplete = isRequested;
    isRequested = false;
    if (will == null || isWillAllowed && !isComplete) {
      review(isComplete, done);
      return;
    }
    will.recheck(
        session,
        verdict -> {
          isWillAllowed = verdict == Verdict.ALLOW;
          review(isComplete, isDecided -> done.accept(isDecided && verdict != Verdict.FAILED));
        });
  }

  private void review(boolean isComplete, Consumer<Boolean> done) {
    // the session has ended, or it is not open yet and `Session.review` is checking its
    // subscriptions
    if (!session.isOpen()) {
      finish(done, true);
      return;
    }
    rights.review(
        subscriptions,
        isComplete ? ReadRights.Scope.RECHECK : ReadRights.Scope.REFUSED,
        isDecided -> {
          if (isDecided && session.isOpen()) {
            onReviewed.run();
          }
          finish(done, isDecided);
        });
  }

  private void finish(Consumer<Boolean> done, boolean isDecided) {
    isRunning = false;
    RecheckQueue queue = next;
    next = null;
    if (queue != null) {
      queue.add(this);
    } else {
      scheduleRetry();
    }
    done.accept(isDecided);
  }

  /// Schedules a retry if the will or a subscription is currently denied.
  void scheduleRetry() {
    if (retry == null
        && !isRunning
        && session.isOpen()
        && (!isWillAllowed || rights.hasRefusals())) {
      retry =
          session
              .loop()
              .eventLoop()
              .schedule(() -> queues.retries.add(this), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /// Cancels pending rechecks and retries. A running recheck continues.
  void leaveQueues() {
    queues.bulk.remove(this);
    queues.urgent.remove(this);
    queues.retries.remove(this);
    if (retry != null) {
      retry.cancel(false);
      retry = null;
    }
  }
}
