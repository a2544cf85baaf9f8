package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A board with the data that its tiles show. Returned by `GET /api/v1/boards/{name}` and `GET
/// /api/v1/wall`.
///
/// @param board The definition of the board. A device tile that was saved without a measurement has
///   the measurement, field and tags under which its entity is recorded, if there are any.
/// @param tiles The data for each tile, in the order of the board's tiles.
public record BoardValues(Board board, List<Tile> tiles) {
  /// The data that one tile of a board shows.
  ///
  /// @param latest The latest value of the tile's field in each matching series, for up to ten
  ///   series.
  /// @param curves The query results for a chart: first the tile's aggregate, then `min` and `max`
  ///   if the chart has a band, then `changes` for a state or `increase` for a meter. Empty for a
  ///   value tile, or if the request has `curves=false`.
  /// @param alarms The titles of the active alarms on the tile's values.
  /// @param problem Why the tile's data could not be read from the history. Null if there is no
  ///   problem.
  /// @param sparkline The values of up to the last day as `[epochMillis, value]` pairs, oldest
  ///   first. Null if the tile has no sparkline, or the request has `curves=false`.
  /// @param live The status of the tile's value, and details of its device. Null only in responses
  ///   from earlier releases.
  public record Tile(
      List<LatestValues> latest,
      List<Curves> curves,
      List<String> alarms,
      @Nullable String problem,
      @JsonInclude(NON_NULL) @Nullable List<List<Object>> sparkline,
      @JsonInclude(NON_NULL) @Nullable Live live) {
    /// Creates tile data without a sparkline or live state.
    public Tile(
        List<LatestValues> latest,
        List<Curves> curves,
        List<String> alarms,
        @Nullable String problem) {
      this(latest, curves, alarms, problem, null, null);
    }
  }

  /// The current state of a tile: the status of its value and, for a discovered device, the
  /// reported value and the control.
  ///
  /// @param status How far the value can be trusted.
  /// @param deviceClass The Home Assistant device class of the entity, such as `temperature`. Empty
  ///   if there is none.
  /// @param value The value as the device last reported it. Null if the latest value in the history
  ///   applies instead, no value is known, or the caller may not see it.
  /// @param updatedAt When the device last reported the value. Null if that is unknown, or the tile
  ///   shows no discovered device.
  /// @param control The commands that the entity accepts. Null if there are none, or the caller may
  ///   not send them. Always null for a read-only link.
  /// @param source The device and entity that the tile shows. Null if the tile shows no discovered
  ///   device, or nothing is known about the device or entity.
  public record Live(
      ValueStatus status,
      String deviceClass,
      @Nullable JsonNode value,
      @Nullable Instant updatedAt,
      @Nullable DeviceControl control,
      @JsonInclude(NON_NULL) @Nullable Source source) {
    /// Creates a live state without a source.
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
  /// @param deviceName The current name of the device, or its last name if it was removed.
  /// @param entityName The current name of the entity, or the name of the tile's field if the
  ///   device was removed.
  /// @param nameTerms The English terms in `entityName` that Relais chose, such as `Switch` in
  ///   `Switch 2`. A user interface may translate these terms. The rest of the name comes from the
  ///   device.
  /// @param batteryLow Whether the device reports a low battery, or a charge of 20% or less.
  /// @param removed Whether the device is no longer announced.
  /// @param stateClass The Home Assistant state class of the entity, such as `total_increasing` for
  ///   a meter. Null if none is announced.
  public record Source(
      String deviceName,
      String entityName,
      List<String> nameTerms,
      boolean batteryLow,
      boolean removed,
      @JsonInclude(NON_NULL) @Nullable String stateClass) {}
}
