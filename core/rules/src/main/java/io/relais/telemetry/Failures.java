package io.relais.telemetry;

import io.relais.runtime.Clock;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;

/// The last messages that a sink, bridge, source or webhook has given up, and how many more an
/// operator wants it to skip.
///
/// Owner: its lock. Limits: [#KEPT] messages, each cut short.
public final class Failures {
  private static final int KEPT = 20;

  private final ArrayDeque<RuleErrors.Unread> last = new ArrayDeque<>();
  private final InstantSource clock;
  private int skips;
  private boolean isWaiting;

  public Failures() {
    this(Clock.SYSTEM);
  }

  public Failures(InstantSource clock) {
    this.clock = clock;
  }

  public void onRefused(String topic, byte[] payload, String detail) {
    add(topic, payload, "refused", detail);
  }

  /// Relais has never had these messages.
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

  /// Newest first.
  public synchronized List<RuleErrors.Unread> last() {
    return List.copyOf(last);
  }

  /// Says whether a message has failed, and waits.
  public synchronized void setWaiting(boolean waiting) {
    isWaiting = waiting;
  }

  /// Replaces a request that is still open.
  ///
  /// @return false if no message has failed and waits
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

  /// @return whether the caller must skip a message
  public synchronized boolean takeSkip() {
    if (skips == 0) {
      return false;
    }
    skips--;
    return true;
  }
}
