package io.relais.api;

import java.util.List;

/// The items that belong to a [DiscoveredDevice], and can be removed with it: its tiles on
/// dashboard boards, the data rules that record its values, and its alarm conditions. Returned by
/// `GET /api/v1/discovery/devices/{device}/belongings` and `GET /api/v1/discovery/leftovers`.
///
/// @param id The ID of the discovered device.
/// @param name The current or last known name of the device.
/// @param announced Whether the device is still announced in MQTT discovery messages. False if it
///   was removed, or has withdrawn its discovery messages.
/// @param boards The boards (dashboard pages) that have tiles for the device.
/// @param rules The data rules ([RuleDefinition]) that were created for this device, and record no
///   other device.
/// @param alarms All alarm conditions of the data rules in `rules`, plus the conditions in other
///   data rules that watch only this device.
public record DeviceBelongings(
    String id,
    String name,
    boolean announced,
    List<BoardTiles> boards,
    List<DataRule> rules,
    List<RuleAlarm> alarms) {
  /// A [Board] (a dashboard page) that has tiles for a [DiscoveredDevice].
  ///
  /// @param name The board name.
  /// @param tiles The number of tiles on the board that show the device.
  /// @param declared Whether `relais ctl apply` manages the board from a file. If so, removing the
  ///   device does not change the board.
  public record BoardTiles(String name, int tiles, boolean declared) {}

  /// A data rule ([RuleDefinition]) that records the values of a [DiscoveredDevice] as time series.
  ///
  /// @param name The name of the data rule, which is also the name of the measurement that holds
  ///   its points.
  /// @param to Where the rule writes its points: `history` and the names of sinks (external
  ///   destinations, such as InfluxDB or Kafka).
  /// @param declared Whether the data rule comes from the configuration file, the environment or
  ///   `relais ctl apply`. If so, removing the device does not change the rule.
  public record DataRule(String name, List<String> to, boolean declared) {}

  /// An alarm condition that watches the values of a [DiscoveredDevice]. Each condition is part of
  /// a data rule ([RuleDefinition]).
  ///
  /// @param rule The name of the data rule.
  /// @param name The name of the alarm condition.
  /// @param declared Whether the data rule comes from the configuration file, the environment or
  ///   `relais ctl apply`. If so, removing the device does not change the rule.
  public record RuleAlarm(String rule, String name, boolean declared) {}
}
