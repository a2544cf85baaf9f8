package io.relais.features.discovery;

import java.util.List;
import java.util.Set;

/// The devices that users have chosen to use or to ignore.
///
/// @param used the IDs of the devices that a user has defined, named, controlled, recorded or put
///   on a dashboard page
/// @param kept the IDs in `used`, plus the IDs of the devices that are recorded automatically.
///   These devices are never evicted by a limit
/// @param ignored the patterns of the devices to ignore. They apply only to unused devices
record Selection(Set<String> used, Set<String> kept, List<String> ignored) {
  static final Selection NONE = new Selection(Set.of(), Set.of(), List.of());

  boolean ignores(DeviceAnnouncement device) {
    return !used.contains(device.id()) && ignored.stream().anyMatch(device::fits);
  }
}
