package io.relais.features.telemetry;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.StoredField;
import org.jspecify.annotations.Nullable;

/// Provides a board with information about the discovered devices that its tiles show.
///
/// Owner: one API request.
public interface TileDevices {
  /// @return null if the tile shows no discovered device
  BoardValues.@Nullable Live of(Board.Tile tile);

  /// Returns the field in which the history stores the tile's value, or null if it is unknown. A
  /// tile does not name that field itself if the tile was created before its device was recorded.
  default @Nullable StoredField historyOf(Board.Tile tile) {
    return null;
  }
}
