package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.DeviceChange;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.protocol.Topics;
import io.relais.rules.rule.Rule;
import io.relais.runtime.problem.ApiException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The settings that users have chosen for discovered devices. They are stored for the whole
/// cluster.
///
/// Owner: any thread; calls may block. Limits: [#LIST_MAX] patterns for devices to ignore, and as
/// many topic filters for values to record.
final class DeviceChoices {
  static final String DEVICES = "discovery-devices";
  static final String LISTS = "discovery-lists";
  private static final int LIST_MAX = 200;

  /// @param name the chosen name, or an empty string to use the announced name
  /// @param room the chosen room, or null to use the suggested room
  /// @param confirmed for each entity ID, a fingerprint of the commands that a user has allowed
  ///   Relais to send to that entity
  record Choice(
      String name, @Nullable String room, boolean hidden, Map<String, String> confirmed) {}

  private final DocumentCollection<Choice> devices;
  private final DocumentCollection<String[]> lists;
  private final DocumentCollection<String> owners; // device ID, keyed by rule name
  // marks data rules that were created automatically
  private final DocumentCollection<Boolean> automatic;
  private final CustomDevices custom;
  private final AnnouncedUnits units;
  private final Supplier<List<Rule>> dataRules;
  private final Supplier<List<Board.Tile>> tiles;

  DeviceChoices(
      DocumentStore store, Supplier<List<Rule>> dataRules, Supplier<List<Board.Tile>> tiles) {
    this.dataRules = dataRules;
    this.tiles = tiles;
    custom = new CustomDevices(store);
    units = new AnnouncedUnits(store);
    devices = new DocumentCollection<>(store, DEVICES, Choice.class);
    lists = new DocumentCollection<>(store, LISTS, String[].class);
    owners = new DocumentCollection<>(store, "discovery-rules", String.class);
    automatic = new DocumentCollection<>(store, "discovery-automatic", Boolean.class);
  }

  Choice of(DeviceAnnouncement device) {
    return requireNonNullElse(devices.get(device.id()), new Choice("", null, false, Map.of()));
  }

  /// Whether a user has renamed, moved, hidden or controlled this device.
  boolean has(String deviceId) {
    return devices.ids().contains(deviceId);
  }

  String name(DeviceAnnouncement device) {
    String chosen = of(device).name;
    return chosen.isEmpty() ? device.name() : chosen;
  }

  String room(DeviceAnnouncement device) {
    return requireNonNullElse(of(device).room, device.room());
  }

  synchronized void change(DeviceAnnouncement device, DeviceChange change) {
    Choice before = of(device);
    devices.put(
        device.id(),
        new Choice(
            change.name() == null ? before.name : label("name", change.name()),
            change.room() == null ? before.room : label("room", change.room()),
            requireNonNullElse(change.hidden(), before.hidden),
            before.confirmed));
  }

  private static String label(String field, String text) {
    if (!Entity.label(text).equals(text.strip())) {
      throw ApiException.invalid(field, "must be a single line of up to 100 characters");
    }
    return text.strip();
  }

  synchronized void confirm(DeviceAnnouncement device, Entity entity, String fingerprint) {
    Choice before = of(device);
    Map<String, String> confirmed = new TreeMap<>(before.confirmed);
    confirmed.keySet().retainAll(device.entities().stream().map(Entity::id).toList());
    confirmed.put(entity.id(), fingerprint);
    devices.put(device.id(), new Choice(before.name, before.room, before.hidden, confirmed));
  }

  void forget(List<String> deviceIds) {
    devices.dropAll(deviceIds.stream().filter(devices.ids()::contains).toList());
  }

  List<String> ignored() {
    return list("patterns");
  }

  void ignore(@Nullable List<String> patterns) {
    putList(
        "patterns",
        patterns,
        pattern -> pattern.isBlank() ? "is empty; write a pattern like Toyota-*" : null);
  }

  /// The topic filters that select which device values are automatically recorded in the history.
  List<String> recorded() {
    return list("filters");
  }

  void record(@Nullable List<String> filters) {
    putList("filters", filters, Topics::problemWithFilter);
  }

  /// The sinks that also receive the automatically recorded device values; see [#recorded].
  List<String> sinks() {
    return list("sinks");
  }

  void setSinks(List<String> sinks) {
    putList("sinks", sinks, unused -> null);
  }

  private List<String> list(String name) {
    return List.of(requireNonNullElse(lists.get(name), new String[0]));
  }

  private void putList(
      String name, @Nullable List<String> list, Function<String, @Nullable String> problem) {
    if (list == null || list.size() > LIST_MAX) {
      throw ApiException.invalid(name, "must be a list of up to 200 entries");
    }
    var check = new FieldCheck();
    for (int i = 0; i < list.size(); i++) {
      String entry = list.get(i);
      check.none(
          name + "[" + i + "]",
          entry == null || !Rule.isName(entry)
              ? "must be a single line of 1 to 200 characters"
              : problem.apply(entry));
    }
    check.throwIfAny();
    lists.put(name, list.stream().distinct().toArray(String[]::new));
  }

  DeviceRules rules() {
    return new DeviceRules(dataRules.get(), owners.all(), units::of);
  }

  AnnouncedUnits units() {
    return units;
  }

  /// Records that a new data rule belongs to a device, and removes the ownership records of deleted
  /// rules.
  void setOwner(String rule, DeviceAnnouncement device, boolean isAutomatic) {
    Set<String> names = dataRules.get().stream().map(Rule::name).collect(Collectors.toSet());
    for (DocumentCollection<?> collection : List.of(owners, automatic)) {
      collection.dropAll(
          collection.ids().stream()
              .filter(name -> name.equals(rule) || !names.contains(name))
              .toList());
    }
    if (isAutomatic) {
      automatic.put(rule, true);
    }
    owners.put(rule, device.id());
  }

  /// Forgets which devices these deleted data rules belonged to, so that a new rule with the same
  /// name belongs to no device.
  void disown(List<String> rules) {
    owners.dropAll(rules);
    automatic.dropAll(rules);
  }

  boolean isAutomatic(String rule) {
    return automatic.ids().contains(rule);
  }

  Selection selection() {
    Set<String> used = new HashSet<>();
    custom.keys().forEach(key -> used.add(DeviceAnnouncement.CUSTOM_PREFIX + key));
    devices
        .all()
        .forEach(
            (id, choice) -> {
              if (!choice.hidden) {
                used.add(id);
              }
            });
    Map<String, String> byRule = owners.all();
    for (Board.Tile tile : tiles.get()) {
      Optional.ofNullable(tile.device() == null ? byRule.get(tile.measurement()) : tile.device())
          .ifPresent(used::add);
    }
    Set<String> retained = new HashSet<>();
    for (Rule rule : dataRules.get()) {
      Optional.ofNullable(byRule.get(rule.name()))
          .ifPresent((isAutomatic(rule.name()) && rule.alarms().isEmpty() ? retained : used)::add);
    }
    retained.addAll(used);
    return new Selection(used, retained, ignored());
  }
}
