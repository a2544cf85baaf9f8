package io.relais.features.discovery;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import io.relais.api.CustomDevice;
import io.relais.api.DeviceBelongings;
import io.relais.api.DeviceBelongings.DataRule;
import io.relais.api.DeviceBelongings.RuleAlarm;
import io.relais.api.DeviceChange;
import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.board.DeviceTiles;
import io.relais.features.telemetry.rule.DeviceRuleEditor;
import io.relais.rest.Call;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import io.relais.telemetry.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a device's dashboard tiles, data rules and alarms in sync when the device is renamed,
/// moved to another room or removed.
///
/// Owner: its worker for [#step]. The other methods may be called from any thread, and may block.
final class DeviceOwnership implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceOwnership.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final DocumentStore store;
  private final Discovery discovery;
  private final DeviceChoices choices;
  private final DeviceDestinations destinations;
  private final DeviceRuleEditor editor;
  private final DeviceAlarms alarms;
  private final DeviceTiles tiles;

  DeviceOwnership(DeviceDestinations destinations, DeviceAlarms alarms) {
    this.destinations = destinations;
    this.alarms = alarms;
    store = destinations.store();
    discovery = destinations.discovery();
    choices = destinations.choices();
    editor = destinations.editor();
    tiles = new DeviceTiles(store);
  }

  @Override
  public Duration step() {
    try {
      boolean isWaiting = alarms.step();
      if (store.leads() && store.hasQuorum()) {
        destinations.updateTags(); // a device may announce a new name or room
      }
      return isWaiting ? PAUSE : Worker.UNTIL_WOKEN;
    } catch (ApiException | RejectedExecutionException e) {
      LOG.debug("Device alarms and tags are waiting for the store: {}", e.getMessage());
      return PAUSE;
    }
  }

  DeviceResourceFinder belongings() {
    return new DeviceResourceFinder(discovery.inventory(), choices, alarms, tiles, editor);
  }

  /// Renames a device, moves it to another room or hides it. Also updates its dashboard tiles, and
  /// the name and room tags that sinks receive with its values.
  synchronized void change(DeviceAnnouncement device, DeviceChange change) {
    DeviceTiles.Label before = label(device);
    choices.change(device, change);
    relabel(device, before);
  }

  /// Adds or replaces a custom device. When this returns, the device has its last known values.
  ///
  /// @param isNew whether to fail if the key is taken
  synchronized DeviceAnnouncement define(String key, CustomDevice definition, boolean isNew) {
    String id = DeviceAnnouncement.CUSTOM_PREFIX + key;
    DeviceAnnouncement old = discovery.inventory().devices().get(id);
    DeviceTiles.Label before = old == null ? null : label(old);
    discovery.custom.put(key, definition, isNew);
    discovery.onChosen(false);
    discovery.refresh();
    discovery.follow();
    DeviceAnnouncement device = discovery.inventory().devices().get(id);
    if (device == null) {
      throw ApiException.conflict("The device was removed at the same time");
    }
    choices.resetLabel(device);
    if (before != null) {
      relabel(device, before);
    }
    return device;
  }

  private void relabel(DeviceAnnouncement device, DeviceTiles.Label before) {
    DeviceTiles.Label after = label(device);
    if (!after.equals(before)) {
      DeviceResourceFinder belongings = belongings();
      tiles.relabel(tile -> device.id().equals(belongings.ownerOf(tile)), before, after);
      destinations.updateTags();
    }
  }

  private DeviceTiles.Label label(DeviceAnnouncement device) {
    return new DeviceTiles.Label(choices.name(device), choices.room(device));
  }

  void removeTiles(String deviceId) {
    DeviceResourceFinder belongings = belongings();
    tiles.remove(tile -> deviceId.equals(belongings.ownerOf(tile)));
  }

  /// Deletes a device's data rules, and its alarms in rules that it shares with other devices.
  /// Rules and alarms that are declared in a file are kept.
  void removeRules(Call call, DeviceBelongings device) {
    Set<String> ruleNames =
        device.rules().stream()
            .filter(rule -> !rule.declared())
            .map(DataRule::name)
            .collect(toSet());
    Map<String, Set<String>> alarmsByRule =
        device.alarms().stream()
            .filter(alarm -> !alarm.declared())
            .collect(groupingBy(RuleAlarm::rule, mapping(RuleAlarm::name, toSet())));
    for (Rule rule : choices.rules().all) {
      Set<String> alarmNames = alarmsByRule.get(rule.name());
      if (ruleNames.contains(rule.name())) {
        editor.delete(call, rule.name());
      } else if (alarmNames != null) {
        editor.deleteAlarms(call, rule, alarmNames);
      }
    }
    choices.disown(List.copyOf(ruleNames));
  }
}
