package io.relais.features.telemetry.board;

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

  /// Returns the measurement field in which the tile's value is recorded, or null if it is unknown.
  /// A tile does not name that field itself if the tile was created before recording was enabled
  /// for its device.
  default @Nullable StoredField historyOf(Board.Tile tile) {
    return null;
  }

  /// Returns the unit that the tile's device announces for its value, or null if there is none.
  default @Nullable String unitOf(Board.Tile tile) {
    return null;
  }
}
