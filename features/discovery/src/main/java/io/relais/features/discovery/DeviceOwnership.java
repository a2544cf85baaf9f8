package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;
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
import io.relais.rules.rule.Rule;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.HashSet;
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
    CustomDevice definition = device.isCustom() ? discovery.custom.get(device.key()) : null;
    if (definition == null) {
      choices.change(device, change);
      relabelTiles(device, before);
      destinations.updateTags();
      return;
    }
    String name = requireNonNullElse(change.name(), "").strip();
    String room = requireNonNullElse(change.room(), device.room()).strip();
    var unused =
        define(
            device.key(),
            new CustomDevice(
                name.isEmpty() ? definition.name() : name,
                room.isEmpty() ? null : room,
                definition.entities(),
                definition.availability(),
                definition.expireAfterSeconds()),
            false);
    if (change.hidden() != null) {
      choices.change(device, new DeviceChange(null, null, change.hidden()));
    }
  }

  /// Adds or replaces a custom device. When this returns, the device has its last known values.
  ///
  /// @param isNew whether to fail if the key is taken
  synchronized DeviceAnnouncement define(String key, CustomDevice definition, boolean isNew) {
    redefine(List.of(key), () -> discovery.custom.put(key, definition, isNew));
    DeviceAnnouncement device =
        discovery.inventory().devices().get(DeviceAnnouncement.CUSTOM_PREFIX + key);
    if (device == null) {
      throw ApiException.conflict("The device was removed at the same time");
    }
    destinations.updateTags();
    return device;
  }

  /// Stores or deletes the definitions of custom devices, and makes the change take effect on this
  /// node. It takes none of this object's locks, because a declaration may hold the
  /// configuration's.
  void redefine(List<String> keys, Runnable storing) {
    List<String> ids = keys.stream().map(key -> DeviceAnnouncement.CUSTOM_PREFIX + key).toList();
    Map<String, DeviceAnnouncement> before = discovery.inventory().devices();
    storing.run();
    discovery.onChosen(false);
    discovery.refresh();
    discovery.follow();
    Map<String, DeviceAnnouncement> after = discovery.inventory().devices();
    choices.forget(ids.stream().filter(id -> !after.containsKey(id)).toList());
    for (String id : ids) {
      DeviceAnnouncement old = before.get(id);
      DeviceAnnouncement device = after.get(id);
      if (old != null && device != null) {
        relabelTiles(device, label(old));
        Set<String> removed =
            old.entities().stream().map(Entity::id).collect(toCollection(HashSet::new));
        device.entities().forEach(entity -> removed.remove(entity.id()));
        if (!removed.isEmpty()) {
          tiles.remove(tile -> id.equals(tile.device()) && removed.contains(tile.entity()));
        }
      }
    }
  }

  private void relabelTiles(DeviceAnnouncement device, DeviceTiles.Label before) {
    DeviceTiles.Label after = label(device);
    if (!after.equals(before)) {
      DeviceResourceFinder belongings = belongings();
      tiles.relabel(tile -> device.id().equals(belongings.ownerOf(tile)), before, after);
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
