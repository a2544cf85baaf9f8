package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A board with all that it shows.
///
/// @param tiles in the order of the board
public record BoardValues(Board board, List<Tile> tiles) {
  /// @param curves of a chart, followed by its minimum and maximum if it has a band
  /// @param alarms the titles of those that are active for its values
  /// @param problem why the history has no answer
  public record Tile(
      List<LatestValues> latest,
      List<Curves> curves,
      List<String> alarms,
      @Nullable String problem) {}
}
