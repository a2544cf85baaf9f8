package io.relais.api;

import java.util.List;

/// The tiles, data rules and alarm conditions that belong to a discovered device. Returned by `GET
/// /api/v1/discovery/devices/{device}/belongings` and `GET /api/v1/discovery/leftovers`.
///
/// @param id The ID of the discovered device.
/// @param name The current or last known name of the device.
/// @param announced Whether the device is still announced. False if it was removed, or has
///   withdrawn its discovery messages.
/// @param boards The boards that have tiles for the device.
/// @param rules The device's own data rules.
/// @param alarms The alarm conditions of the device's own data rules, and those of other rules that
///   watch only this device.
public record DeviceBelongings(
    String id,
    String name,
    boolean announced,
    List<BoardTiles> boards,
    List<DataRule> rules,
    List<RuleAlarm> alarms) {
  /// A board that has tiles for a device.
  ///
  /// @param name The board name.
  /// @param tiles The number of tiles on the board that show the device.
  /// @param declared Whether the board is declared in a file, so that removing the device leaves it
  ///   unchanged.
  public record BoardTiles(String name, int tiles, boolean declared) {}

  /// A data rule that records a device.
  ///
  /// @param name The name of the rule, which is also the name of its measurement in the history.
  /// @param to The destinations of the rule: `history` and the names of sinks.
  /// @param declared Whether the rule is declared in a file, so that removing the device leaves it
  ///   unchanged.
  public record DataRule(String name, List<String> to, boolean declared) {}

  /// An alarm condition of a data rule that watches a device.
  ///
  /// @param rule The name of the data rule.
  /// @param name The name of the alarm condition.
  /// @param declared Whether the rule is declared in a file, so that removing the device leaves it
  ///   unchanged.
  public record RuleAlarm(String rule, String name, boolean declared) {}
}
