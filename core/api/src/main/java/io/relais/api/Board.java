package io.relais.api;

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

  /// @param rangeSeconds of a chart; default: a day
  /// @param aggregate of a chart; default: `mean`
  /// @param timeZone in which the days of the aggregate `increase` begin
  /// @param thresholds lines in a chart
  /// @param band whether a chart also shows minimum and maximum
  /// @param states words for the values 0, 1 and so on, like Closed and Open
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
      @Nullable List<String> states) {}

  /// @param token for `GET /api/v1/wall`, and after the `#` of the dashboard's page `/wall`
  public record Link(String token) {}
}
