package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A [Board] (a dashboard page of charts and current values) with the data that its tiles show.
/// Returned by `GET /api/v1/boards/{name}` and `GET /api/v1/wall`.
///
/// @param board The definition of the board. A tile can be saved with a `device` and an `entity`,
///   but with an empty `measurement`. If Relais records the values of that entity, this response
///   fills in the tile's `measurement`, `field` and `tags` to show where they are stored. If the
///   entity has a unit, it replaces the tile's `unit`.
/// @param tiles The data for each tile, in the order of the board's tiles.
public record BoardValues(Board board, List<Tile> tiles) {
  /// The data that one tile of a board shows.
  ///
  /// @param latest The latest value of the tile's field in each matching series, for up to ten
  ///   series.
  /// @param curves The query results for a chart, in order. The first result uses the tile's
  ///   `aggregate`. The `min` and `max` results follow if the chart shows the range that the tile's
  ///   `band` requests. Last comes a `changes` result if the field is a state, such as open or
  ///   closed, or an `increase` result if the field is a cumulative meter reading and the tile sets
  ///   no `aggregate`. Empty for a tile that shows only the current value, or if the request has
  ///   `curves=false`.
  /// @param alarms The titles of the active alarms on the tile's values.
  /// @param problem Why the tile's data could not be read from the history. Null if there is no
  ///   problem.
  /// @param sparkline The points of the small trend chart on a value tile. They cover up to the
  ///   last day, as `[epochMillis, value]` pairs, oldest first. Null if the tile has no sparkline,
  ///   or the request has `curves=false`.
  /// @param live The status of the tile's value, and details of its device.
  public record Tile(
      List<LatestValues> latest,
      List<Curves> curves,
      List<String> alarms,
      @Nullable String problem,
      @JsonInclude(NON_NULL) @Nullable List<List<Object>> sparkline,
      Live live) {}

  /// The current state of a tile on a board. It contains the status of the tile's value. If the
  /// tile shows an entity (a value or control) of a [DiscoveredDevice], it also contains the
  /// reported value and the available commands.
  ///
  /// @param status Whether the value is current or needs attention, for example because it is stale
  ///   or its device is offline.
  /// @param deviceClass The Home Assistant device class of the entity, such as `temperature`. Empty
  ///   if there is none.
  /// @param value The value as the device last reported it. Null if no value is known, or if the
  ///   caller may not see the value. Also null if the tile instead shows the value from the
  ///   history, which is in the `latest` field of the tile's data.
  /// @param updatedAt When the device last reported the value. Null if that is unknown, or the tile
  ///   shows no discovered device.
  /// @param control The commands that the entity accepts. Null if there are none, or the caller may
  ///   not send them. Always null if the board is opened through its read-only link.
  /// @param source The device and entity that the tile shows. Null if the tile shows no discovered
  ///   device, or nothing is known about the device or entity.
  public record Live(
      ValueStatus status,
      String deviceClass,
      @Nullable JsonNode value,
      @Nullable Instant updatedAt,
      @Nullable DeviceControl control,
      @JsonInclude(NON_NULL) @Nullable Source source) {
    /// Creates a tile's current state with `source` set to null.
    public Live(
        ValueStatus status,
        String deviceClass,
        @Nullable JsonNode value,
        @Nullable Instant updatedAt,
        @Nullable DeviceControl control) {
      this(status, deviceClass, value, updatedAt, control, null);
    }
  }

  /// The current names and details of the [DiscoveredDevice] and the entity that a tile shows. An
  /// entity is one value or control of a device.
  ///
  /// @param deviceName The current name of the device, or its last name if it was removed.
  /// @param entityName The current name of the entity, or the name of the tile's field if the
  ///   device was removed.
  /// @param nameTerms The English terms in `entityName` that Relais chose, such as `Switch` in
  ///   `Switch 2`. A user interface may translate these terms. The rest of the name comes from the
  ///   device.
  /// @param batteryLow Whether the device reports a low battery, or a charge of 20% or less.
  /// @param removed Whether the device is no longer announced in MQTT discovery messages.
  /// @param stateClass The Home Assistant state class of the entity, such as `total_increasing` for
  ///   a meter. Null if the device announces no state class.
  public record Source(
      String deviceName,
      String entityName,
      List<String> nameTerms,
      boolean batteryLow,
      boolean removed,
      @JsonInclude(NON_NULL) @Nullable String stateClass) {}
}
