package io.relais.features.discovery;

import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.alarm.EndedAlarms;
import io.relais.features.telemetry.alarm.EndedSeries.Ending;
import io.relais.features.telemetry.alarm.EndedSeries.Selector;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Ends the alarms of devices that are removed or that withdraw their discovery messages, and
/// resumes the alarms of devices that are announced again.
///
/// Owner: one worker for [#step]. The other methods may be called from any thread, and may block.
final class DeviceAlarms {
  /// How long to wait after a device has deleted its discovery messages before its alarms are
  /// ended. Zigbee2MQTT deletes them when a device is renamed, and announces the device again a few
  /// seconds later.
  private static final Duration GRACE = Duration.ofSeconds(10);

  record Withdrawal(DeviceAnnouncement device, String name, long millis, long logTimeMillis) {}

  private final DocumentStore store;
  private final Discovery discovery;
  private final DeviceChoices choices;
  private final Clock clock;
  private final EndedAlarms ended;
  // keyed by device ID
  private final Map<String, Withdrawal> withdrawals = new ConcurrentHashMap<>();
  private volatile Map<String, DeviceAnnouncement> known = Map.of();

  DeviceAlarms(DocumentStore store, Discovery discovery, DeviceChoices choices, Clock clock) {
    this.clock = clock;
    this.store = store;
    this.discovery = discovery;
    this.choices = choices;
    ended = new EndedAlarms(store);
  }

  /// Captures the names of devices that are about to be removed, while these names are still known.
  List<Withdrawal> withdrawalsOf(List<DeviceAnnouncement> devices) {
    return devices.stream().map(this::withdrawalOf).toList();
  }

  private Withdrawal withdrawalOf(DeviceAnnouncement device) {
    return new Withdrawal(device, choices.name(device), clock.millis(), store.logTimeMillis());
  }

  /// Ends the alarms of devices that are no longer announced, and stores the names of these devices
  /// for [#lastName].
  void end(List<Withdrawal> gone) {
    Set<String> used = choices.selection().used();
    var series = new DeviceSeries(choices.rules(), discovery.inventory().devices().values());
    Map<String, Ending> endings = new HashMap<>();
    for (Withdrawal withdrawal : gone) {
      List<Selector> selectors = series.of(withdrawal.device);
      if (!selectors.isEmpty() || used.contains(withdrawal.device.id())) {
        endings.put(
            withdrawal.device.id(),
            new Ending(withdrawal.name, withdrawal.millis, withdrawal.logTimeMillis, selectors));
      }
    }
    ended.end(endings);
  }

  /// Tracks the devices that have withdrawn (deleted) their discovery messages, and ends their
  /// alarms after [#GRACE]. Only the leader ends alarms, but every node tracks the devices, so that
  /// a new leader can take over.
  ///
  /// @return whether any withdrawal is still in its grace period
  boolean step() {
    long now = store.logTimeMillis();
    Map<String, DeviceAnnouncement> current = discovery.inventory().devices();
    for (DeviceAnnouncement device : known.values()) {
      // Count only devices that have deleted a discovery message. A device also leaves the list of
      // discovered devices if it is ignored or if its discovery messages expire, but that does not
      // end its alarms.
      if (!current.containsKey(device.id())
          && (device.isCustom()
              || device.configs().stream().anyMatch(discovery.messages::isEmptied))) {
        withdrawals.put(device.id(), withdrawalOf(device));
      }
    }
    known = current;
    withdrawals.keySet().removeIf(current::containsKey);
    List<Withdrawal> due =
        withdrawals.values().stream()
            .filter(withdrawal -> now - withdrawal.logTimeMillis >= GRACE.toMillis())
            .toList();
    if (!store.hasQuorum()) {
      return !withdrawals.isEmpty();
    }
    if (store.leads()) {
      Map<String, Ending> endings = ended.all();
      ended.resume(
          endings.entrySet().stream()
              .filter(entry -> isAnnouncedAfter(current.get(entry.getKey()), entry.getValue()))
              .map(Map.Entry::getKey)
              .toList());
      if (!due.isEmpty()) {
        end(due.stream().filter(gone -> !endings.containsKey(gone.device.id())).toList());
      }
    }
    due.forEach(withdrawal -> withdrawals.remove(withdrawal.device.id()));
    return !withdrawals.isEmpty();
  }

  /// Whether the device was announced again after its alarms were ended. This compares timestamps,
  /// because this node may still list the device only because its removal has not arrived yet.
  private boolean isAnnouncedAfter(@Nullable DeviceAnnouncement device, Ending ending) {
    if (device != null && device.isCustom()) {
      return discovery.custom.keys().contains(device.key()); // it is deleted before its alarms end
    }
    return device != null
        && device.configs().stream()
            .map(discovery.messages::get)
            .filter(Objects::nonNull)
            .anyMatch(config -> config.millis() > ending.logTimeMillis());
  }

  /// Returns the announcement of a device that is currently discovered or has only just
  /// disappeared, or null.
  @Nullable DeviceAnnouncement lastAnnouncement(String deviceId) {
    DeviceAnnouncement device =
        discovery.inventory().devices().getOrDefault(deviceId, known.get(deviceId));
    Withdrawal withdrawal = withdrawals.get(deviceId);
    return device == null && withdrawal != null ? withdrawal.device : device;
  }

  /// The name of a device that is announced or was removed; null if the device is unknown.
  @Nullable String lastName(String deviceId) {
    DeviceAnnouncement device = discovery.inventory().devices().get(deviceId);
    Ending ending = device == null ? ended.of(deviceId) : null;
    if (ending != null) {
      return ending.name();
    }
    DeviceAnnouncement last = lastAnnouncement(deviceId);
    return last == null ? null : choices.name(last);
  }

  /// The IDs of the devices that deleted their discovery messages so recently that their alarms
  /// have not been ended yet; see [#GRACE].
  Set<String> withdrawing() {
    return Set.copyOf(withdrawals.keySet());
  }

  /// Returns the records of ended alarms, keyed by device ID.
  Map<String, Ending> endings() {
    return ended.all();
  }
}
