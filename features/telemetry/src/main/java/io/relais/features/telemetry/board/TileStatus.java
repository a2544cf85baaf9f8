package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.LatestValues;
import io.relais.api.ValueStatus;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Determines the status of a tile's value, which shows how reliable the value is.
final class TileStatus {
  private static final long STALE_SECONDS = 7_200;

  private TileStatus() {}

  /// @param ofDevice the live data of the tile's device, or null if the tile shows no discovered
  ///   device
  static BoardValues.Live of(
      Board.Tile tile,
      List<LatestValues> latest,
      BoardValues.@Nullable Live ofDevice,
      Instant now) {
    Instant limit = now.minusSeconds(requireNonNullElse(tile.staleSeconds(), STALE_SECONDS));
    // By default, a discrete state such as open or closed never counts as stale, because a door
    // sensor can be silent for days.
    boolean isState = !requireNonNullElse(tile.states(), List.of()).isEmpty();
    boolean isStale =
        latest.stream()
            .map(series -> series.values().getFirst())
            .filter(
                last ->
                    tile.staleSeconds() != null
                        || (ofDevice == null && !isState && last.value().isNumber()))
            .anyMatch(last -> last.time().isBefore(limit));
    BoardValues.Live known =
        ofDevice != null
            ? ofDevice
            : new BoardValues.Live(
                latest.isEmpty() ? ValueStatus.UNKNOWN : ValueStatus.OK, "", null, null, null);
    ValueStatus status =
        known.status() == ValueStatus.STALE && tile.staleSeconds() != null
            ? ValueStatus.UNKNOWN
            : known.status();
    return new BoardValues.Live(
        isStale && !status.isTrouble() ? ValueStatus.STALE : status,
        known.deviceClass(),
        known.value(),
        known.updatedAt(),
        known.control(),
        known.source());
  }
}
