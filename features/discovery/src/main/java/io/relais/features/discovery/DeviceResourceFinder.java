package io.relais.features.discovery;

import io.relais.api.Board;
import io.relais.api.DeviceBelongings;
import io.relais.api.DeviceBelongings.BoardTiles;
import io.relais.api.DeviceBelongings.DataRule;
import io.relais.api.DeviceBelongings.RuleAlarm;
import io.relais.features.telemetry.alarm.EndedSeries.Ending;
import io.relais.features.telemetry.alarm.EndedSeries.Selector;
import io.relais.features.telemetry.board.DeviceTiles;
import io.relais.features.telemetry.rule.DeviceRuleEditor;
import io.relais.rules.rule.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the dashboard tiles, data rules and alarms of devices, including devices that were
/// removed.
///
/// Owner: one API request.
final class DeviceResourceFinder {
  private final Map<String, DeviceAnnouncement> announced;
  private final DeviceAlarms alarms;
  private final DeviceTiles tiles;
  private final DeviceRuleEditor editor;
  private final DeviceRules rules;
  private final DeviceSeries series;
  private final Map<String, Ending> endings;
  private final Map<String, Rule> rulesByName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /// The dashboard tiles, keyed by device ID and then by the name of the page (board) that they are
  /// on.
  private final Map<String, Map<String, List<Board.Tile>>> tilesByDevice = new HashMap<>();

  DeviceResourceFinder(
      Inventory inventory,
      DeviceChoices choices,
      DeviceAlarms alarms,
      DeviceTiles tiles,
      DeviceRuleEditor editor) {
    this.alarms = alarms;
    this.tiles = tiles;
    this.editor = editor;
    announced = inventory.devices();
    rules = choices.rules();
    series = new DeviceSeries(rules, announced.values());
    endings = alarms.endings();
    rules.all.forEach(rule -> rulesByName.put(rule.name(), rule));
    tiles.boards().forEach((name, board) -> board.tiles().forEach(tile -> index(name, tile)));
  }

  private void index(String board, Board.Tile tile) {
    String deviceId = ownerOf(tile);
    if (deviceId != null) {
      tilesByDevice
          .computeIfAbsent(deviceId, unused -> new TreeMap<>())
          .computeIfAbsent(board, unused -> new ArrayList<>())
          .add(tile);
    }
  }

  /// Returns the ID of the device that a dashboard tile refers to. If the tile names no device, but
  /// shows the values of a data rule that records only one device, returns that device's ID.
  /// Otherwise returns null.
  @Nullable String ownerOf(Board.Tile tile) {
    Rule rule = rulesByName.get(tile.measurement());
    return tile.device() == null && rule != null ? rules.exclusiveOwner(rule) : tile.device();
  }

  /// The IDs of the devices that are no longer announced, but still have dashboard tiles, data
  /// rules or alarms.
  NavigableSet<String> leftovers() {
    NavigableSet<String> ids = new TreeSet<>(tilesByDevice.keySet());
    ids.addAll(endings.keySet());
    ids.addAll(alarms.withdrawing());
    rules.all.forEach(rule -> Optional.ofNullable(rules.exclusiveOwner(rule)).ifPresent(ids::add));
    ids.removeIf(id -> announced.containsKey(id) || isEmpty(of(id)));
    return ids;
  }

  static boolean isEmpty(DeviceBelongings found) {
    return found.boards().isEmpty() && found.rules().isEmpty() && found.alarms().isEmpty();
  }

  DeviceBelongings of(String deviceId) {
    DeviceAnnouncement device = alarms.lastAnnouncement(deviceId);
    List<Rule> exclusiveRules = rules.exclusive(deviceId);
    Map<String, List<Board.Tile>> byBoard = tilesByDevice.getOrDefault(deviceId, Map.of());
    String lastName = alarms.lastName(deviceId);
    String name =
        lastName != null
            ? lastName
            : byBoard.values().stream()
                .map(onBoard -> DeviceTiles.deviceNameIn(onBoard.getFirst()))
                .filter(title -> !title.isEmpty())
                .findFirst()
                .orElse(exclusiveRules.isEmpty() ? deviceId : exclusiveRules.getFirst().name());
    return new DeviceBelongings(
        deviceId,
        name,
        announced.containsKey(deviceId),
        byBoard.entrySet().stream()
            .map(
                board ->
                    new BoardTiles(
                        board.getKey(), board.getValue().size(), tiles.isDeclared(board.getKey())))
            .toList(),
        exclusiveRules.stream()
            .map(rule -> new DataRule(rule.name(), rule.to(), editor.isDeclared(rule.name())))
            .toList(),
        alarmsOf(exclusiveRules, seriesOf(deviceId, device)));
  }

  private List<Selector> seriesOf(String deviceId, @Nullable DeviceAnnouncement device) {
    if (device != null) {
      return series.of(device);
    }
    Ending ending = endings.get(deviceId);
    return ending == null ? List.of() : ending.series().stream().filter(series::isUnused).toList();
  }

  private List<RuleAlarm> alarmsOf(List<Rule> exclusiveRules, List<Selector> selectors) {
    List<RuleAlarm> found = new ArrayList<>();
    exclusiveRules.forEach(
        rule -> rule.alarms().forEach(alarm -> found.add(describe(rule, alarm))));
    for (Selector selector : selectors) {
      Rule rule = rulesByName.get(selector.rule());
      if (rule != null) {
        rule.alarms().stream()
            .filter(selector::isOnlySubjectOf)
            .forEach(alarm -> found.add(describe(rule, alarm)));
      }
    }
    return found.stream().distinct().toList();
  }

  private RuleAlarm describe(Rule rule, Rule.Condition alarm) {
    return new RuleAlarm(rule.name(), alarm.name(), editor.isDeclared(rule.name()));
  }
}
