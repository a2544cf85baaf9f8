package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Charts and values of the history on one page.
///
/// @param name set by the node, like `shared`
/// @param start whether the dashboard opens with it
/// @param shared whether it has a read-only link
public record Board(
    @Nullable String name, List<Tile> tiles, @Nullable Boolean start, @Nullable Boolean shared) {
  public enum Kind {
    @JsonProperty("chart")
    CHART,
    @JsonProperty("value")
    VALUE
  }

  public enum Size {
    @JsonProperty("small")
    SMALL,
    @JsonProperty("medium")
    MEDIUM,
    @JsonProperty("wide")
    WIDE,
    @JsonProperty("large")
    LARGE,
    /// Part of the card that all compact tiles of a device in one room share.
    @JsonProperty("compact")
    COMPACT
  }

  /// @param title can be empty with a `device`: the tile then shows the current names of the device
  ///   and its entity
  /// @param rangeSeconds of a chart; default: a day
  /// @param aggregate of a chart; default: `mean`
  /// @param timeZone in which the days of the aggregate `increase` begin
  /// @param thresholds lines in a chart
  /// @param band whether a chart also shows minimum and maximum
  /// @param states words for the values 0, 1 and so on, like Closed and Open
  /// @param size default: `large` for a chart, otherwise `medium`. A `small` value has no sparkline
  /// @param room the heading above it
  /// @param device the ID of a discovered device. With `entity`, it gives the tile its status and
  ///   controls, and measurement and field can be empty
  /// @param staleSeconds the age from which its value is marked as old. Default: as its device
  ///   says, or else two hours for a number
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

  /// @param token for `GET /api/v1/wall`, and after the `#` of the dashboard's page `/wall`
  public record Link(String token) {}
}
