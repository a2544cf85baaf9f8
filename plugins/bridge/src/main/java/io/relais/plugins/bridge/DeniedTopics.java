package io.relais.plugins.bridge;

import io.relais.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The topics for which the remote broker has denied a message, and then closed the connection.
/// Their other messages count as refused without being sent, because each would cost a connection.
///
/// Owner: its lock. Limits: [#TOPICS_MAX] topics, each for [#KEPT_NANOS].
final class DeniedTopics {
  private static final int TOPICS_MAX = 500;
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// The messages of one retry follow each other more closely than this, even across a reconnect.
  private static final long RETRY_GAP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Denial(String reason, long nanos) {}

  private final Clock clock;
  private final SequencedMap<String, Denial> denials = new LinkedHashMap<>(); // oldest first
  private long retryNanos;

  DeniedTopics(Clock clock) {
    this.clock = clock;
    retryNanos = clock.nanos() - RETRY_GAP_NANOS;
  }

  /// @return whether the topic is new, and there was room for it
  synchronized boolean add(String topic, String reason) {
    boolean isNew = reasonFor(topic) == null;
    if (isNew && denials.size() == TOPICS_MAX) {
      return false;
    }
    denials.putLast(topic, new Denial(reason, clock.nanos()));
    return isNew;
  }

  /// @return null if the topic is not known to be denied
  synchronized @Nullable String reasonFor(String topic) {
    while (!denials.isEmpty()
        && clock.nanos() - denials.firstEntry().getValue().nanos >= KEPT_NANOS) {
      denials.pollFirstEntry();
    }
    Denial denial = denials.isEmpty() ? null : denials.get(topic);
    return denial == null ? null : denial.reason;
  }

  synchronized void onAccepted(String topic) {
    if (reasonFor(topic) != null) {
      denials.clear(); // the permissions have changed
    }
  }

  /// An operator asks for a retry after a repair, so each retry tries every topic again.
  synchronized void onRetry() {
    if (clock.nanos() - retryNanos >= RETRY_GAP_NANOS) {
      denials.clear();
    }
    retryNanos = clock.nanos();
  }

  synchronized void clear() {
    denials.clear();
  }
}
