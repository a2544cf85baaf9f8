package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.DeviceBelongings;
import io.relais.api.DeviceChange;
import io.relais.api.DeviceControl;
import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveryProblems;
import io.relais.api.DiscoverySettings;
import io.relais.api.Items;
import io.relais.api.Retained;
import io.relais.api.Role;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/// The REST endpoints for devices that are announced by discovery messages.
final class DiscoveryEndpoints {
  private static final String DEVICES = "/api/v1/discovery/devices";
  private static final String PROBLEMS = "/api/v1/discovery/problems";

  private static final String STRANGERS =
      "Only unused devices whose name, model or ID matches this pattern, like Toyota-*";

  private final DiscoveredDevices devices;
  private final DeviceViews views;
  private final DeviceChoices choices;
  private final DeviceOwnership ownership;
  private final DeviceHistory history;
  private final RetainedCommands retainedCommands;
  private final String prefix;
  private final AuditLog audit;

  DiscoveryEndpoints(
      DiscoveredDevices devices,
      DeviceViews views,
      DeviceOwnership ownership,
      DeviceHistory history,
      RetainedCommands retainedCommands,
      String prefix,
      AuditLog audit) {
    this.devices = devices;
    this.views = views;
    choices = views.choices();
    this.ownership = ownership;
    this.history = history;
    this.retainedCommands = retainedCommands;
    this.prefix = prefix;
    this.audit = audit;
  }

  void addTo(Operations operations) {
    operations
        .get(
            DEVICES,
            Role.VIEWER,
            "List custom devices, and devices announced through Home Assistant discovery, Tasmota and Homie")
        .query(
            "filter",
            String.class,
            "Only names, models and rooms that contain this text, ignoring case")
        .query("ghosts", boolean.class, "Only devices that have been silent for a long time")
        .query("strangers", String.class, STRANGERS)
        .query("visible", boolean.class, "Exclude hidden devices")
        .query(
            "order",
            String.class,
            "name (default), or trouble: devices that need attention first, then by room")
        .givesPageOf(DiscoveredDevice.class)
        .handler(this::list);
    operations
        .get(DEVICES + "/{device}", Role.VIEWER, "Show a discovered device")
        .gives(DiscoveredDevice.class)
        .versioned(call -> shown(device(call)))
        .handler(this::show);
    operations
        .delete(
            DEVICES + "/{device}",
            Role.OPERATOR,
            "Delete a device's discovery messages, which also removes it from Home Assistant, or its custom definition, and clear its alarms")
        .query(
            "tiles", boolean.class, "Also remove its tiles from boards. API keys must be unscoped")
        .query(
            "rules",
            boolean.class,
            "Also delete its data rules and alarm definitions, but not its history. Needs the"
                + " administrator role, and API keys must be unscoped")
        .does(this::remove);
    operations
        .get(
            DEVICES + "/{device}/belongings",
            Role.OPERATOR,
            "List the tiles, data rules and alarms of a device; an API key also needs the boards:read"
                + " and rules:read scopes")
        .gives(DeviceBelongings.class)
        .handler(this::belongings);
    operations
        .get(
            DEVICES + "/{device}/retained-commands",
            Role.OPERATOR,
            "List the retained messages that a device takes as commands at every reconnect; an API key"
                + " also needs the retained:read scope")
        .givesPageOf(Retained.class)
        .handler(this::retainedCommands);
    operations
        .get(
            "/api/v1/discovery/leftovers",
            Role.OPERATOR,
            "List removed devices that still have tiles, data rules or alarms; an API key also needs the"
                + " boards:read and rules:read scopes")
        .givesPageOf(DeviceBelongings.class)
        .handler(this::leftovers);
    operations
        .post(
            DEVICES + "/{device}/history",
            Role.ADMINISTRATOR,
            "Add data rules that record a device's history")
        .query("sink", String[].class, "Also send its values to this sink. Repeatable")
        .requiresUnscopedKey()
        .gives(DiscoveredDevice.class)
        .handler(this::keepHistory);
    operations
        .get(PROBLEMS, Role.OPERATOR, "List invalid discovery messages")
        .gives(DiscoveryProblems.class)
        .handler(unused -> devices.problems());
    operations
        .delete(PROBLEMS, Role.OPERATOR, "Delete an invalid discovery message")
        .query("topic", String.class, "The topic of the discovery message")
        .does(this::removeInvalid);
    addChoices(operations);
  }

  private Items<Retained> retainedCommands(Call call) {
    call.caller().needs(Role.OPERATOR, "retained:read");
    return new Items<>(retainedCommands.of(device(call)), null);
  }

  private void addChoices(Operations operations) {
    operations
        .patch(
            DEVICES + "/{device}",
            Role.OPERATOR,
            "Rename or hide a discovered device, or assign it to a room; its tiles are updated too")
        .takes(DeviceChange.class)
        .gives(DiscoveredDevice.class)
        .versioned(call -> shown(device(call)))
        .handler(this::change);
    operations
        .post(
            DEVICES + "/{device}/commands",
            Role.OPERATOR,
            "Send a switch, press, dim or move command; an API key also needs the publish:write scope")
        .takes(DeviceControl.Request.class)
        .givesArrayOf(DeviceControl.Sent.class)
        .handler(this::command);
    operations
        .delete(DEVICES, Role.OPERATOR, "Delete the discovery messages of multiple devices")
        .query("strangers", String.class, STRANGERS + ". Required")
        .requires("strangers")
        .query("ghosts", boolean.class, "Only devices that have been silent for a long time")
        .gives(DiscoverySettings.Removed.class)
        .handler(this::removeMany);
    operations
        .get(
            "/api/v1/discovery/settings",
            Role.VIEWER,
            "Show which devices are ignored, and which are recorded automatically")
        .gives(DiscoverySettings.class)
        .versioned(this::settingsState)
        .handler(unused -> settings());
    operations
        .put("/api/v1/discovery/ignored", Role.OPERATOR, "Set the patterns for devices to ignore")
        .takes(DiscoverySettings.Ignored.class)
        .versioned(this::settingsState)
        .does(this::ignore);
    operations
        .put(
            "/api/v1/discovery/history",
            Role.ADMINISTRATOR,
            "Record all devices under the given topic filters, including future devices")
        .requiresUnscopedKey()
        .takes(DiscoverySettings.Recorded.class)
        .versioned(this::settingsState)
        .does(this::keepAll);
  }

  private List<Object> settingsState(Call unused) {
    return List.of(choices.ignored(), choices.recorded(), history.sinks());
  }

  private DiscoverySettings settings() {
    List<String> sinks = history.sinks();
    return new DiscoverySettings(
        prefix,
        choices.ignored(),
        choices.recorded(),
        history.proposed(),
        history.problem(),
        sinks.isEmpty() ? null : sinks);
  }

  private Items<DiscoveredDevice> list(Call call) {
    Predicate<String> containsText = call.substringFilter("filter");
    boolean onlyVisible = call.flag("visible");
    var all =
        devices.all(
            chosen(call)
                .and(
                    device ->
                        !(onlyVisible && choices.of(device).hidden())
                            && containsText.test(
                                String.join(
                                    " ",
                                    device.name(),
                                    device.model(),
                                    choices.name(device),
                                    choices.room(device)))),
            requireNonNullElse(
                call.choice("order", DiscoveredDevices.Order.class), DiscoveredDevices.Order.NAME));
    DeviceViews.RequestView view = views.forCaller(call.caller());
    return Pages.of(all.navigableKeySet(), call, key -> view.of(requireNonNull(all.get(key))));
  }

  private Predicate<DeviceAnnouncement> chosen(Call call) {
    String pattern = call.query("strangers");
    Predicate<DeviceAnnouncement> fits =
        pattern == null ? unused -> true : devices.strangers(pattern);
    var values = views.discovery().currentValues();
    return call.flag("ghosts")
        ? fits.and(device -> views.states().of(device, values).isGhost())
        : fits;
  }

  private DeviceAnnouncement device(Call call) {
    return devices.announced(call.path("device"));
  }

  private DiscoveredDevice show(Call call) {
    return views.forCaller(call.caller()).of(device(call));
  }

  /// A custom device can be changed only with the permission that defining it needs.
  private static void requireRightToChange(Call call) {
    if (call.path("device").startsWith(DeviceAnnouncement.CUSTOM_PREFIX)) {
      call.caller().needs(Role.OPERATOR, null);
    }
  }

  private DiscoveredDevice change(Call call) {
    requireRightToChange(call);
    DeviceAnnouncement device = device(call);
    DeviceChange before = shown(device);
    ownership.change(device, call.body(DeviceChange.class));
    if (choices.of(device).hidden()) {
      history.end(List.of(device));
    }
    audit.note(call, before, shown(device));
    return views.forCaller(call.caller()).of(device);
  }

  private DeviceChange shown(DeviceAnnouncement device) {
    return new DeviceChange(
        choices.name(device), choices.room(device), choices.of(device).hidden());
  }

  private List<DeviceControl.Sent> command(Call call) {
    DeviceAnnouncement device = device(call);
    call.caller().needs(Role.OPERATOR, DeviceViews.PUBLISH);
    DeviceControl.Request request = call.body(DeviceControl.Request.class);
    return views
        .controls()
        .send(
            device,
            request,
            sent ->
                audit.note(
                    call,
                    null,
                    Map.of(
                        "name",
                        choices.name(device),
                        "entity",
                        request.entity(),
                        "sent",
                        sent,
                        "confirms",
                        request.confirm() != null)));
  }

  private DeviceBelongings belongings(Call call) {
    requireBelongingsScopes(call);
    return belongingsOf(call.path("device"));
  }

  private Items<DeviceBelongings> leftovers(Call call) {
    requireBelongingsScopes(call);
    DeviceResourceFinder belongings = ownership.belongings();
    // Return an empty list until discovery has loaded, because every device would look as if it had
    // been removed.
    return Pages.of(
        views.discovery().isLoaded() ? belongings.leftovers() : Collections.emptyNavigableSet(),
        call,
        belongings::of);
  }

  private static void requireBelongingsScopes(Call call) {
    call.caller().needs(Role.OPERATOR, "boards:read");
    call.caller().needs(Role.OPERATOR, "rules:read");
  }

  private DeviceBelongings belongingsOf(String deviceId) {
    DeviceBelongings found = ownership.belongings().of(deviceId);
    if (!found.announced() && DeviceResourceFinder.isEmpty(found) && !choices.has(deviceId)) {
      throw ApiException.notFound("There is no discovered device '" + deviceId + "'");
    }
    return found;
  }

  /// Removes a device. The flags `tiles` and `rules` also delete its dashboard tiles and data
  /// rules, which works even if the device itself was removed earlier.
  private void remove(Call call) {
    requireRightToChange(call);
    boolean removesTiles = call.flag("tiles");
    boolean removesRules = call.flag("rules");
    if (removesTiles || removesRules) {
      call.caller().needs(removesRules ? Role.ADMINISTRATOR : Role.OPERATOR, null);
    }
    DeviceBelongings found = belongingsOf(call.path("device"));
    List<DeviceAnnouncement> announced =
        found.announced() || !(removesTiles || removesRules) ? List.of(device(call)) : List.of();
    // Remove the tiles before the device. An automatically created data rule is deleted with its
    // device only if no tile uses the device any more.
    if (removesTiles) {
      ownership.removeTiles(found.id());
    }
    devices.remove(announced);
    choices.forget(List.of(found.id()));
    audit.note(
        call,
        removesTiles
            ? Map.of("name", found.name(), "boards", found.boards())
            : Map.of("name", found.name()),
        null);
    if (removesRules) {
      ownership.removeRules(call, found);
    }
  }

  private DiscoverySettings.Removed removeMany(Call call) {
    String pattern = requireNonNullElse(call.query("strangers"), "");
    if (pattern.isBlank()) {
      throw ApiException.invalid(
          "strangers", "is missing; write a pattern like Toyota-*, or * for all unused devices");
    }
    List<DeviceAnnouncement> chosen =
        List.copyOf(devices.all(chosen(call), DiscoveredDevices.Order.NAME).values());
    devices.remove(chosen);
    audit.note(call, Map.of("filter", pattern, "devices", chosen.size()), null);
    return new DiscoverySettings.Removed(chosen.size());
  }

  private void ignore(Call call) {
    var before = new DiscoverySettings.Ignored(choices.ignored());
    var after = call.body(DiscoverySettings.Ignored.class);
    devices.ignore(after.patterns());
    audit.note(call, before, after);
  }

  private DiscoveredDevice keepHistory(Call call) {
    history.keep(call, device(call), call.repeated("sink").stream().distinct().toList());
    return show(call);
  }

  private void keepAll(Call call) {
    var before = new DiscoverySettings.Recorded(choices.recorded(), history.sinks());
    var after = call.body(DiscoverySettings.Recorded.class);
    history.keepBelow(call, after.filters(), after.sinks());
    audit.note(call, before, after);
  }

  private void removeInvalid(Call call) {
    String topic = Objects.requireNonNullElse(call.query("topic"), "");
    devices.removeInvalid(topic);
    audit.note(call, Map.of("topic", topic), null);
  }
}
