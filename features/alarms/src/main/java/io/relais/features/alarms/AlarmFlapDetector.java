package io.relais.features.alarms;

import io.relais.runtime.Backoff;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Detects flapping by counting how often each alarm recurs. The end of a flapping alarm is
/// reported only after a delay, and not at all if the alarm has been raised again by then. So
/// people do not get an all-clear while the problem persists.
///
/// Owner: the thread of [Notifier]. Limits: an alarm is forgotten [#RETENTION] after it last ended.
final class AlarmFlapDetector {
  private static final int UNDELAYED_ENDS = 2;
  private static final Backoff PAUSES = new Backoff(Duration.ofMinutes(2), Duration.ofMinutes(30));
  private static final Duration RETENTION = Duration.ofHours(1);

  private record Ended(long millis, int times) {}

  private final LinkedHashMap<String, Ended> byKey = new LinkedHashMap<>(); // oldest first

  /// Returns how long to delay the notification the next time that this alarm ends.
  Duration pause(String key, long nowMillis) {
    int times = times(key, nowMillis);
    return times <= UNDELAYED_ENDS ? Duration.ZERO : PAUSES.limit(times - UNDELAYED_ENDS);
  }

  void onEnded(String key, long nowMillis) {
    byKey.putLast(key, new Ended(nowMillis, times(key, nowMillis) + 1));
  }

  private int times(String key, long nowMillis) {
    while (!byKey.isEmpty()
        && nowMillis - byKey.firstEntry().getValue().millis > RETENTION.toMillis()) {
      byKey.pollFirstEntry();
    }
    Ended last = byKey.get(key);
    return last == null ? 0 : last.times;
  }
}
