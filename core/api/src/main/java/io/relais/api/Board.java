package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A board: a dashboard page made of tiles, each of which shows a chart or a current value. The
/// data comes from the history or from a [DiscoveredDevice]. Listed by `GET /api/v1/boards`, and
/// accepted by `PUT /api/v1/boards/{name}`. There can be up to 50 boards.
///
/// @param name The board name. Can be null or omitted in requests, because the server takes it from
///   the path.
/// @param tiles The tiles, in display order. A board can have up to 1,000 tiles.
/// @param start Whether the board is the dashboard's start page for all accounts. If null or
///   omitted in a request, the start page is unchanged.
/// @param shared Whether the board has a read-only link, which shows the board without an account.
///   Set by the server, and can be null or omitted in requests.
public record Board(
    @Nullable String name, List<Tile> tiles, @Nullable Boolean start, @Nullable Boolean shared) {
  /// What a tile shows.
  public enum Kind {
    /// A chart of the values over time.
    @JsonProperty("chart")
    CHART,
    /// The current value.
    @JsonProperty("value")
    VALUE
  }

  /// The size of a tile on its board.
  public enum Size {
    /// A small card, which shows a value without a sparkline.
    @JsonProperty("small")
    SMALL,
    /// A medium card. This is the default for values.
    @JsonProperty("medium")
    MEDIUM,
    /// A wide card.
    @JsonProperty("wide")
    WIDE,
    /// A large card. This is the default for charts.
    @JsonProperty("large")
    LARGE,
    /// The tile has no card of its own, but shares one card with the other compact tiles of the
    /// same device and room. Allowed only for a tile that shows the current value of a
    /// [DiscoveredDevice].
    @JsonProperty("compact")
    COMPACT
  }

  /// The definition of one chart or value on a board. A tile shows one field of up to ten time
  /// series from the history, or one entity (a value or control) of a [DiscoveredDevice].
  ///
  /// @param kind Whether the tile shows a chart or the current value.
  /// @param title The title, with up to 200 characters. It can be empty if `device` is set, and the
  ///   tile then shows the current names of the device and its entity.
  /// @param measurement The name of the measurement to read from the history. A measurement has the
  ///   same name as the data rule ([RuleDefinition]) that records it. If `device` is set,
  ///   `measurement` and `field` can both be empty.
  /// @param field The field of the measurement. If `device` is set, `measurement` and `field` can
  ///   both be empty.
  /// @param tags Up to 16 tag filters that select the series, such as `site:lyon`. If null or
  ///   omitted, all series of the measurement are selected.
  /// @param unit The unit to show with the values, such as `°C`. If null or omitted, the tile
  ///   specifies no unit.
  /// @param rangeSeconds The time range of a chart, in seconds, from 60 to 315,360,000 (ten years).
  ///   If null or omitted, the chart covers one day.
  /// @param aggregate The aggregate function of a chart: `mean`, `time-weighted-mean`, `min`,
  ///   `max`, `last`, `count`, `sum`, `increase`, or `p1` to `p99`. If null or omitted, Relais uses
  ///   `mean`, or `last` for strings and for tiles with `states`.
  /// @param timeZone The time zone to which the aggregation intervals of a chart are aligned, such
  ///   as `Europe/Paris`. It determines when each day begins for the `increase` aggregate. If null
  ///   or omitted, Relais uses UTC.
  /// @param thresholds Up to 16 values at which a chart draws a horizontal line. If null or
  ///   omitted, there are no lines.
  /// @param band Whether a chart also shows the minimum and maximum. Ignored for string values, for
  ///   tiles with `states`, and for the `increase`, `sum` and `count` aggregates. If null or
  ///   omitted, the default is false.
  /// @param states Up to 16 labels for the values 0, 1 and so on, such as `Closed` and `Open`. If
  ///   null or omitted, the tile defines no labels.
  /// @param size The size of the tile. If null or omitted, a chart is `large` and a value is
  ///   `medium`.
  /// @param room The heading under which the tile appears. If null or omitted, the tile belongs to
  ///   no room.
  /// @param device The ID of the discovered device that provides the tile's status and controls.
  ///   Must be set together with `entity`. If null or omitted, the tile is defined by `measurement`
  ///   and `field` alone.
  /// @param entity The ID of the entity that the tile shows. An entity is one value or control of
  ///   `device`. Required if `device` is set, and must otherwise be null or omitted.
  /// @param staleSeconds The age after which the value is marked as stale, in seconds, from 1 to
  ///   4,294,967,295. If null or omitted, a numeric value becomes stale after two hours. This
  ///   default does not apply to a tile with `states`. It also does not apply to a tile of a
  ///   discovered device, which shows the `status` of its entity instead.
  public record Tile(
      Kind kind,
      String title,
      String measurement,
      String field,
      @Nullable List<String> tags,
      @Nullable String unit,
      @Nullable Long rangeSeconds,
      @Nullable String aggregate,
      @Nullable String timeZone,
      @Nullable List<Double> thresholds,
      @Nullable Boolean band,
      @Nullable List<String> states,
      @JsonInclude(NON_NULL) @Nullable Size size,
      @JsonInclude(NON_NULL) @Nullable String room,
      @JsonInclude(NON_NULL) @Nullable String device,
      @JsonInclude(NON_NULL) @Nullable String entity,
      @JsonInclude(NON_NULL) @Nullable Long staleSeconds) {
    /// Creates a tile with `size`, `room`, `device`, `entity` and `staleSeconds` set to null.
    public Tile(
        Kind kind,
        String title,
        String measurement,
        String field,
        @Nullable List<String> tags,
        @Nullable String unit,
        @Nullable Long rangeSeconds,
        @Nullable String aggregate,
        @Nullable String timeZone,
        @Nullable List<Double> thresholds,
        @Nullable Boolean band,
        @Nullable List<String> states) {
      this(
          kind,
          title,
          measurement,
          field,
          tags,
          unit,
          rangeSeconds,
          aggregate,
          timeZone,
          thresholds,
          band,
          states,
          null,
          null,
          null,
          null,
          null);
    }
  }

  /// A read-only link to a board, which shows the board without an account until the link is
  /// revoked. Returned by `POST /api/v1/boards/{name}/link`.
  ///
  /// @param token The secret token, which is returned only once. Send it as the bearer token to
  ///   `GET /api/v1/wall`, or open the dashboard at `/wall#TOKEN`.
  public record Link(String token) {}
}
