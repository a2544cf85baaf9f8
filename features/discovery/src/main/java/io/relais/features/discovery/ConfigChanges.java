package io.relais.features.discovery;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Remembers when discovery messages have changed, so that a device's recorded readings can be
/// divided into those before and those after the change. Times are on the store's clock.
///
/// Owner: any thread. Limits: one entry for each known discovery topic, for [#KEPT_MILLIS].
final class ConfigChanges {
  private static final long KEPT_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /// A device sends the discovery messages of one announcement within this time. Each of them also
  /// reaches this node within it.
  private static final long ANNOUNCEMENT_MILLIS = 1_000;

  /// @param readingMillis when this node got the device's last reading before the change
  private record Change(long millis, long readingMillis) {
    /// A recorded reading has the time at which it reached its publisher's node, which is a little
    /// before this node got it. So the boundary is early in the gap between the two messages.
    long boundaryMillis() {
      return Math.max(
          millis - ANNOUNCEMENT_MILLIS, readingMillis + (millis - readingMillis) / 4 + 1);
    }
  }

  private final LastMessages messages;
  private final Map<String, Change> changes = new ConcurrentHashMap<>();
  private volatile Map<String, DeviceAnnouncement> devicesByTopic = Map.of();

  ConfigChanges(LastMessages messages) {
    this.messages = messages;
  }

  void onInventory(Inventory inventory) {
    Map<String, DeviceAnnouncement> found = new HashMap<>();
    for (DeviceAnnouncement device : inventory.devices().values()) {
      device.configs().forEach(topic -> found.put(topic, device));
    }
    devicesByTopic = found;
  }

  void onChanged(String topic, long nowMillis) {
    DeviceAnnouncement device = devicesByTopic.get(topic);
    if (device != null) {
      long readingMillis =
          device
              .stateTopics()
              .map(messages::get)
              .filter(Objects::nonNull)
              .mapToLong(LastMessage::millis)
              .max()
              .orElse(0);
      changes.put(topic, new Change(nowMillis, readingMillis));
    }
  }

  /// Returns the time from which a device's readings follow its latest announcement, or null if
  /// that has changed nothing recently.
  @Nullable Long boundaryMillis(DeviceAnnouncement device, long nowMillis) {
    List<Change> found =
        device.configs().stream()
            .map(changes::get)
            .filter(Objects::nonNull)
            .filter(change -> change.millis > nowMillis - KEPT_MILLIS)
            .sorted(Comparator.comparingLong(Change::millis))
            .toList();
    return found.stream()
        .filter(change -> change.millis >= found.getLast().millis - ANNOUNCEMENT_MILLIS)
        .findFirst()
        .map(Change::boundaryMillis)
        .orElse(null);
  }

  void forgetOld(long nowMillis) {
    changes.values().removeIf(change -> change.millis <= nowMillis - KEPT_MILLIS);
  }
}
