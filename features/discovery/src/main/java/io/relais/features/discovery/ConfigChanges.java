package io.relais.features.discovery;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Remembers when discovery messages have changed. Times are on the store's clock.
///
/// Owner: any thread. Limits: one entry for each known discovery topic, for [#KEPT_MILLIS].
final class ConfigChanges {
  private static final long KEPT_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /// A device sends the discovery messages of one announcement within this time.
  private static final long ANNOUNCEMENT_MILLIS = 1_000;

  record Change(String topic, long millis) {}

  private final Map<String, Change> changes = new ConcurrentHashMap<>();

  void onChanged(String topic, long nowMillis) {
    changes.put(topic, new Change(topic, nowMillis));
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
