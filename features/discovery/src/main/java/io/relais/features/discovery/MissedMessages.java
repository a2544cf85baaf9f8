package io.relais.features.discovery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when to query the other nodes for messages that this node may have missed, because it
/// was frozen or cut off.
///
/// Owner: the worker of [Discovery]. Any thread may call [#earliestMillis].
final class MissedMessages {
  /// The longest time between two calls of [#onRunning] in a cluster.
  static final Duration PAUSE = Duration.ofSeconds(2);

  /// Longer than [#PAUSE], and shorter than the silence after which the other nodes close a link.
  private static final long FROZEN_MILLIS = 3_500;

  /// When to query after a link has opened. It takes several requests, because the other node may
  /// be busy, and because messages of the old link can still be delivered.
  private static final List<Integer> DELAYS_MILLIS = List.of(0, 3_000, 20_000);

  /// How long a node that was frozen can take to deliver the messages that have waited for it.
  private static final long THAW_MILLIS = 30_000;

  private record Freeze(long fromMillis, long thawedMillis) {}

  private final Deque<Long> dueMillis = new ArrayDeque<>();
  private volatile @Nullable Freeze freeze;
  private long runningMillis;
  private long links;

  void onRunning(long nowMillis) {
    if (links != 0 && runningMillis != 0 && nowMillis - runningMillis > FROZEN_MILLIS) {
      freeze = new Freeze(runningMillis, nowMillis + THAW_MILLIS);
    }
    runningMillis = nowMillis;
  }

  /// Called when the worker sleeps until it is woken.
  void onIdle() {
    runningMillis = 0;
  }

  /// @param linksOpened how many links to other nodes have been opened
  boolean isDue(long nowMillis, long linksOpened) {
    if (linksOpened != links) {
      links = linksOpened;
      dueMillis.clear();
      DELAYS_MILLIS.forEach(delay -> dueMillis.add(nowMillis + delay));
    }
    return dueMillis.removeIf(due -> due <= nowMillis);
  }

  /// Returns the earliest time at which another node may have sent a message. One that has waited
  /// during a freeze would otherwise look newer than the messages that were lost afterwards.
  long earliestMillis(long receivedMillis) {
    Freeze last = freeze;
    return last != null && receivedMillis <= last.thawedMillis
        ? Math.min(receivedMillis, last.fromMillis)
        : receivedMillis;
  }
}
