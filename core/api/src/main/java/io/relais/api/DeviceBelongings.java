package io.relais.api;

import java.util.List;

/// The tiles, data rules and alarms that belong to a discovered device. Entries that are `declared`
/// come from a file, so removing the device leaves them unchanged.
///
/// @param announced false if the device was removed, or has withdrawn its discovery messages
/// @param alarms those of the device's own rules, and those of other rules that watch only this
///   device
public record DeviceBelongings(
    String id,
    String name,
    boolean announced,
    List<BoardTiles> boards,
    List<DataRule> rules,
    List<RuleAlarm> alarms) {
  /// @param tiles how many tiles of this board show the device
  public record BoardTiles(String name, int tiles, boolean declared) {}

  /// @param name also the name of its measurement in the history
  /// @param to `history`, and names of sinks
  public record DataRule(String name, List<String> to, boolean declared) {}

  public record RuleAlarm(String rule, String name, boolean declared) {}
}
