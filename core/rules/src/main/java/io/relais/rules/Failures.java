package io.relais.rules;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks the delivery failures of a sink, bridge, source or webhook. It holds the most recent
/// messages that were given up on, and the number of messages that are still to be skipped at an
/// operator's request.
///
/// Owner: any thread; the state is guarded by this object's lock. Limits: [#KEPT] messages, each of
/// them truncated.
public final class Failures {
  private static final int KEPT = 20;

  private final ArrayDeque<RuleErrors.Unread> last = new ArrayDeque<>();
  private final InstantSource clock;
  private int skips;
  private boolean isWaiting;
  private @Nullable String skipObstacle;

  public Failures(InstantSource clock) {
    this.clock = clock;
  }

  public void onRefused(String topic, byte[] payload, String detail) {
    add(topic, payload, "refused", detail);
  }

  /// Records the loss of messages that Relais could not read, for example because Kafka had already
  /// deleted them.
  public void onLost(String detail) {
    add("", new byte[0], "lost", detail);
  }

  public void onSkipped(String topic, byte[] payload, String detail) {
    add(topic, payload, "skipped", detail);
  }

  private synchronized void add(String topic, byte[] payload, String reason, String detail) {
    if (last.size() == KEPT) {
      last.removeLast();
    }
    last.addFirst(
        RuleErrors.Unread.cut(
            clock.instant().truncatedTo(ChronoUnit.MILLIS), topic, payload, reason, detail));
  }

  /// Returns the recent failures, newest first.
  public synchronized List<RuleErrors.Unread> last() {
    return List.copyOf(last);
  }

  /// Whether a message that could not be delivered is waiting for a retry.
  public synchronized boolean isWaiting() {
    return isWaiting;
  }

  /// Sets whether a message that could not be delivered is waiting for a retry. Only then does
  /// [#skip] accept a request.
  public void setWaiting(boolean waiting) {
    setWaiting(waiting, null);
  }

  /// @param obstacle why no message can be set aside, which a skip requires, or null
  public synchronized void setWaiting(boolean waiting, @Nullable String obstacle) {
    isWaiting = waiting;
    skipObstacle = obstacle;
  }

  /// Returns why a skip would have no effect although messages are held up, or null.
  public synchronized @Nullable String skipObstacle() {
    return skipObstacle;
  }

  /// Records an operator's request to skip this many messages, replacing any pending skip request.
  ///
  /// @return false if no undelivered message is waiting for a retry, in which case the request is
  ///   ignored
  public synchronized boolean skip(int messages) {
    if (isWaiting) {
      skips = messages;
    }
    return isWaiting;
  }

  public synchronized void cancelSkip() {
    skips = 0;
  }

  public synchronized boolean wantsSkip() {
    return skips > 0;
  }

  /// Uses up one of the skips that an operator has requested with [#skip].
  ///
  /// @return true if a skip was pending, in which case the caller must skip one message
  public synchronized boolean takeSkip() {
    if (skips == 0) {
      return false;
    }
    skips--;
    return true;
  }
}
