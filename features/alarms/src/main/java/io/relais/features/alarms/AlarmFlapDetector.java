package io.relais.features.alarms;

import io.relais.runtime.Backoff;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Counts how often alarms return. The end of one that keeps returning is told only after a pause,
/// and not at all if it is back by then. So people are never told that all is well while it is not.
///
/// Owner: the thread of [Notifier]. Limits: the alarms that have ended within [#FORGOTTEN].
final class AlarmFlapDetector {
  private static final int FREE = 2;
  private static final Backoff PAUSES = new Backoff(Duration.ofMinutes(2), Duration.ofMinutes(30));
  private static final Duration FORGOTTEN = Duration.ofHours(1);

  private record Ended(long millis, int times) {}

  private final LinkedHashMap<String, Ended> byKey = new LinkedHashMap<>(); // the oldest first

  /// How long its next end will wait.
  Duration pause(String key, long nowMillis) {
    int times = times(key, nowMillis);
    return times <= FREE ? Duration.ZERO : PAUSES.limit(times - FREE);
  }

  void onEnded(String key, long nowMillis) {
    byKey.putLast(key, new Ended(nowMillis, times(key, nowMillis) + 1));
  }

  private int times(String key, long nowMillis) {
    while (!byKey.isEmpty()
        && nowMillis - byKey.firstEntry().getValue().millis > FORGOTTEN.toMillis()) {
      byKey.pollFirstEntry();
    }
    Ended last = byKey.get(key);
    return last == null ? 0 : last.times;
  }
}
