package io.relais.features.discovery;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.rules.rule.Rule;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Stores the unit that a device announced for each recorded value. It tells a device's new unit
/// from a unit that a user has edited in the data rule.
///
/// Owner: any thread; [#update] may block. Limits: a device keeps the units of withdrawn values
/// while it has fewer than [Rule#FIELDS_MAX] units.
final class AnnouncedUnits {
  /// @param byEntity the unit of each entity ID, or an empty string if the entity has no unit
  record OfDevice(Map<String, String> byEntity) {}

  private final DocumentCollection<OfDevice> devices;

  AnnouncedUnits(DocumentStore store) {
    devices = new DocumentCollection<>(store, "discovery-units", OfDevice.class);
  }

  /// Returns the stored units of a device, by entity ID.
  Map<String, String> of(String deviceId) {
    OfDevice stored = devices.get(deviceId);
    return stored == null ? Map.of() : stored.byEntity;
  }

  /// Stores the unit of each value whose field is current, and forgets the devices without a rule.
  void update(DeviceRules rules, Collection<DeviceAnnouncement> announced) {
    Map<String, OfDevice> changed = new HashMap<>();
    for (DeviceAnnouncement device : announced) {
      if (!device.isCustom() && rules.hasRule(device.id())) {
        Map<String, String> earlier = of(device.id());
        Map<String, String> units = withCurrentUnits(earlier, rules, device);
        if (!units.equals(earlier)) {
          changed.put(device.id(), new OfDevice(units));
        }
      }
    }
    devices.putAll(changed);
    devices.dropAll(devices.ids().stream().filter(id -> !rules.hasRule(id)).toList());
  }

  private static Map<String, String> withCurrentUnits(
      Map<String, String> earlier, DeviceRules rules, DeviceAnnouncement device) {
    Map<String, String> units = new TreeMap<>(earlier);
    if (units.size() >= Rule.FIELDS_MAX) {
      units.keySet().retainAll(device.entities().stream().map(Entity::id).toList());
    }
    for (Entity entity : device.entities()) {
      if (!entity.unit().equals(units.get(entity.id()))) {
        DeviceRules.Found found = rules.find(device, entity);
        if (found != null && found.isCurrent()) {
          units.put(entity.id(), entity.unit());
        }
      }
    }
    return units;
  }
}
