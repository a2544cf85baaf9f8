package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A board with all that it shows.
///
/// @param tiles in the order of the board
public record BoardValues(Board board, List<Tile> tiles) {
  /// @param curves of a chart, followed by its minimum and maximum if it has a band
  /// @param alarms the titles of those that are active for its values
  /// @param problem why the history has no answer
  /// @param sparkline pairs of a time in milliseconds and a value, oldest first
  public record Tile(
      List<LatestValues> latest,
      List<Curves> curves,
      List<String> alarms,
      @Nullable String problem,
      @JsonInclude(NON_NULL) @Nullable List<List<Object>> sparkline,
      @JsonInclude(NON_NULL) @Nullable Live live) {
    public Tile(
        List<LatestValues> latest,
        List<Curves> curves,
        List<String> alarms,
        @Nullable String problem) {
      this(latest, curves, alarms, problem, null, null);
    }
  }

  /// What is known of a tile besides its history.
  ///
  /// @param deviceClass empty: it has none
  /// @param value as its device reports it; null: that of the history counts
  /// @param control null: it has none, or the caller may not use it. A link never may
  /// @param source null: the tile shows no discovered device, or nothing is known about its device
  public record Live(
      ValueStatus status,
      String deviceClass,
      @Nullable JsonNode value,
      @Nullable Instant updatedAt,
      @Nullable DeviceControl control,
      @JsonInclude(NON_NULL) @Nullable Source source) {
    public Live(
        ValueStatus status,
        String deviceClass,
        @Nullable JsonNode value,
        @Nullable Instant updatedAt,
        @Nullable DeviceControl control) {
      this(status, deviceClass, value, updatedAt, control, null);
    }
  }

  /// The discovered device and entity that a tile shows, with their current names.
  ///
  /// @param nameTerms see [DiscoveredDevice.Entity]
  /// @param batteryLow see [DiscoveredDevice]
  /// @param removed whether the device is no longer announced. The names are then its last name and
  ///   that of the tile's field
  /// @param stateClass see [DiscoveredDevice.Entity]
  public record Source(
      String deviceName,
      String entityName,
      List<String> nameTerms,
      boolean batteryLow,
      boolean removed,
      @JsonInclude(NON_NULL) @Nullable String stateClass) {}
}
