package io.relais.features.discovery;

import java.util.List;
import java.util.Set;

/// Which devices people want.
///
/// @param used the IDs of those that a person has named, switched, recorded or put on a board
/// @param kept these, and those whose history began by itself. No limit pushes them out
/// @param ignored patterns for strangers
record Selection(Set<String> used, Set<String> kept, List<String> ignored) {
  static final Selection NONE = new Selection(Set.of(), Set.of(), List.of());

  boolean ignores(DeviceAnnouncement device) {
    return !used.contains(device.id()) && ignored.stream().anyMatch(device::fits);
  }
}
