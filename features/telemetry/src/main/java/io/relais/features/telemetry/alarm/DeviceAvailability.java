package io.relais.features.telemetry.alarm;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.rules.rule.Rule;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Reports to the `offline` conditions whether the devices of their rules are online. Discovery
/// provides it, and only the thread of the alarm checks calls it.
public interface DeviceAvailability {
  /// For a node on which discovery is off.
  DeviceAvailability NONE = watched -> Collections.nCopies(watched.size(), List.of());

  /// Selects the devices that a rule records in a series with all these tags.
  record Watched(Rule rule, Map<String, String> tags) {}

  /// @param tags the tags of the device's series
  /// @param millis the time of the device's newest message, by the store's clock
  record Report(SortedMap<String, String> tags, Availability availability, long millis) {}

  /// Returns, for each of `watched`, one report per series. Devices that cannot report their
  /// availability are left out.
  ///
  /// @return null until the devices have been loaded
  @Nullable List<List<Report>> of(List<Watched> watched);
}
