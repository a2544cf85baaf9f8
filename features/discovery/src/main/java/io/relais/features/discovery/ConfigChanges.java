package io.relais.features.discovery;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Remembers when discovery messages have changed, so that a device's readings can be divided into
/// those before and those after the change. Times are on the store's clock.
///
/// Owner: any thread. Limits: one entry for each known discovery topic, for [#KEPT_MILLIS].
final class ConfigChanges {
  private static final long KEPT_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /// A device sends the discovery messages of one announcement within this time.
  private static final long ANNOUNCEMENT_MILLIS = 1_000;

  /// @param millis later than the [#timeOfReading] of all earlier readings, and not later than that
  ///   of the following ones
  record Change(String topic, long millis) {}

  private final Map<String, Change> changes = new ConcurrentHashMap<>();
  private final AtomicLong lastMillis = new AtomicLong();

  void onChanged(String topic, long nowMillis) {
    changes.put(topic, new Change(topic, lastMillis.accumulateAndGet(nowMillis + 1, Math::max)));
  }

  /// Returns the time to note for a reading that arrives now.
  long timeOfReading(long nowMillis) {
    return Math.max(nowMillis, lastMillis.get());
  }

  /// Returns the first change of a device's latest announcement, or null if it is not recent.
  @Nullable Change latest(List<String> topics, long nowMillis) {
    List<Change> found =
        topics.stream()
            .map(changes::get)
            .filter(Objects::nonNull)
            .filter(change -> change.millis > nowMillis - KEPT_MILLIS)
            .sorted(Comparator.comparingLong(Change::millis))
            .toList();
    return found.stream()
        .filter(change -> change.millis >= found.getLast().millis - ANNOUNCEMENT_MILLIS)
        .findFirst()
        .orElse(null);
  }

  void forgetOld(long nowMillis) {
    changes.values().removeIf(change -> change.millis <= nowMillis - KEPT_MILLIS);
  }
}
