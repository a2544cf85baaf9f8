package io.relais.features.discovery;

import io.relais.api.CustomDevice;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.cluster.Store;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The devices that operators have defined, by key. They are stored for the whole cluster.
///
/// Owner: any thread; calls may block. Limits: [#DEVICES_MAX], and [Inventory#ENTITIES_MAX] values.
final class CustomDevices {
  static final String COLLECTION = "discovery-custom";

  static final int DEVICES_MAX = 1_000;

  private final DocumentStore store;
  private final DocumentCollection<CustomDevice> definitions;

  CustomDevices(DocumentStore store) {
    this.store = store;
    definitions = new DocumentCollection<>(store, COLLECTION, CustomDevice.class);
  }

  NavigableSet<String> keys() {
    return definitions.ids();
  }

  @Nullable CustomDevice get(String key) {
    return definitions.get(key);
  }

  List<DeviceAnnouncement> announcements() {
    return definitions.all().entrySet().stream()
        .map(entry -> CustomAnnouncement.of(entry.getKey(), entry.getValue()))
        .toList();
  }

  /// @param isNew whether to fail if the key is taken
  void put(String key, CustomDevice device, boolean isNew) {
    check(key, device);
    if (!keys().contains(key) && keys().size() >= DEVICES_MAX) {
      throw ApiException.conflict("There are already 1,000 custom devices, which is the limit");
    }
    requireRoom(Map.of(key, device), Set.of());
    if (!isNew) {
      definitions.put(key, device);
    } else if (!definitions.create(key, device)) {
      throw ApiException.conflict("There is already a custom device '" + key + "'");
    }
  }

  void remove(List<String> keys) {
    definitions.dropAll(keys);
  }

  void check(String key, CustomDevice device) {
    if (!store.hasFormat(ClusterFormats.SEVENTH)) {
      throw ApiException.conflict("Custom devices cannot be added: " + Store.NOT_FINALIZED);
    }
    CustomDeviceCheck.require(key, device);
  }

  /// Refuses a change that adds values beyond the limit for all devices. Custom devices come first
  /// in the [Inventory], which therefore never leaves them out.
  void requireRoom(Map<String, CustomDevice> changed, Set<String> removed) {
    Map<String, CustomDevice> devices = new HashMap<>(all());
    int before = values(devices);
    devices.keySet().removeAll(removed);
    devices.putAll(changed);
    int after = values(devices);
    if (after > Inventory.ENTITIES_MAX && after > before) {
      throw ApiException.conflict(
          "The custom devices would have %d values and controls, but the limit is %d"
              .formatted(after, Inventory.ENTITIES_MAX));
    }
  }

  private static int values(Map<String, CustomDevice> devices) {
    return devices.values().stream().mapToInt(device -> device.entities().size()).sum();
  }

  Map<String, CustomDevice> all() {
    return definitions.all();
  }

  /// @param device null to delete the device
  Command change(String key, @Nullable CustomDevice device) {
    return definitions.change(key, device);
  }
}
