package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.LatestValues;
import io.relais.api.StoredField;
import io.relais.features.telemetry.historyapi.HistoryEndpoints;
import io.relais.features.telemetry.historyapi.LatestReadings;
import io.relais.rules.history.TagFilter;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the data for a board (a page of tiles that show device values). Current values, statuses
/// and alarms come from memory and are never cached. Only [BoardCurves] queries past values.
///
/// Owner: any thread that may block. Limits: [#SERIES_MAX] series per tile.
final class BoardReader {
  private static final int SERIES_MAX = 10;

  private final Function<Set<String>, LatestReadings> latestOfMeasurements;
  private final BoardCurves curves;
  private final Supplier<TileAlarms> activeAlarms;
  private final Clock clock;

  BoardReader(
      Function<Set<String>, LatestReadings> latestOfMeasurements,
      BoardCurves curves,
      Supplier<TileAlarms> activeAlarms,
      Clock clock) {
    this.latestOfMeasurements = latestOfMeasurements;
    this.curves = curves;
    this.activeAlarms = activeAlarms;
    this.clock = clock;
  }

  /// @param timeZone the time zone for the tiles that have none, or null for UTC
  BoardValues read(
      Board given, TileDevices devices, boolean withCurves, @Nullable String timeZone) {
    Board board = completed(given, devices, null);
    List<BoardValues.Tile> current = currentValues(board, devices);
    if (!withCurves) {
      return new BoardValues(board, current);
    }
    List<BoardCurves.OfTile> drawn = curves.of(completed(given, devices, timeZone), current);
    List<BoardValues.Tile> tiles = new ArrayList<>();
    // The chart queries above can take seconds, so read the current values again.
    for (BoardValues.Tile values : currentValues(board, devices)) {
      BoardCurves.OfTile tileCurves = drawn.get(tiles.size());
      tiles.add(
          new BoardValues.Tile(
              values.latest(),
              tileCurves.curves(),
              values.alarms(),
              values.problem() == null ? tileCurves.problem() : values.problem(),
              tileCurves.sparkline(),
              values.live()));
    }
    return new BoardValues(board, tiles);
  }

  private static Board completed(Board board, TileDevices devices, @Nullable String timeZone) {
    return new Board(
        board.name(),
        board.tiles().stream().map(tile -> completed(tile, devices, timeZone)).toList(),
        board.start(),
        board.shared());
  }

  /// Fills in where a device's value is recorded, and the unit that the device has now.
  private static Board.Tile completed(
      Board.Tile tile, TileDevices devices, @Nullable String timeZone) {
    StoredField current = devices.historyOf(tile);
    // A value moves to another field of its rule when its unit changes.
    boolean follows =
        current != null
            && (tile.measurement().isEmpty()
                || (tile.measurement().equalsIgnoreCase(current.measurement())
                    && !tile.field().equals(current.field())));
    StoredField stored = follows ? current : null;
    String unit = devices.unitOf(tile);
    return new Board.Tile(
        tile.kind(),
        tile.title(),
        stored == null ? tile.measurement() : stored.measurement(),
        stored == null ? tile.field() : stored.field(),
        stored == null ? tile.tags() : stored.tags(),
        unit == null ? tile.unit() : unit,
        tile.rangeSeconds(),
        tile.aggregate(),
        tile.timeZone() == null ? timeZone : tile.timeZone(),
        tile.thresholds(),
        tile.band(),
        tile.states(),
        tile.size(),
        tile.room(),
        tile.device(),
        tile.entity(),
        tile.staleSeconds());
  }

  private List<BoardValues.Tile> currentValues(Board board, TileDevices devices) {
    LatestReadings readings;
    try {
      readings = latestOfMeasurements.apply(measurementsOf(board));
    } catch (ApiException e) {
      String problem = String.valueOf(e.problem().detail());
      return board.tiles().stream()
          .map(tile -> withoutHistory(tile, devices, tile.measurement().isEmpty() ? null : problem))
          .toList();
    }
    TileAlarms alarms = activeAlarms.get();
    return board.tiles().stream()
        .map(tile -> currentValues(tile, devices, readings, alarms))
        .toList();
  }

  private BoardValues.Tile currentValues(
      Board.Tile tile, TileDevices devices, LatestReadings readings, TileAlarms alarms) {
    List<LatestValues> latest =
        readings.of(tile.measurement(), tile.field(), tagsOf(tile), SERIES_MAX + 1);
    if (latest.size() > SERIES_MAX) {
      return withoutHistory(
          tile,
          devices,
          "More than " + SERIES_MAX + " series match; narrow the selection with tags");
    }
    return new BoardValues.Tile(
        latest,
        List.of(),
        alarms.of(tile, latest),
        null,
        null,
        TileStatus.of(tile, latest, devices.of(tile), clock.instant()));
  }

  private BoardValues.Tile withoutHistory(
      Board.Tile tile, TileDevices devices, @Nullable String problem) {
    BoardValues.Live live = TileStatus.of(tile, List.of(), devices.of(tile), clock.instant());
    return new BoardValues.Tile(List.of(), List.of(), List.of(), problem, null, live);
  }

  static Set<String> measurementsOf(Board board) {
    Set<String> measurements = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    board.tiles().forEach(tile -> measurements.add(tile.measurement()));
    return measurements;
  }

  static TagFilter tagsOf(Board.Tile tile) {
    return HistoryEndpoints.tags(requireNonNullElse(tile.tags(), List.of()));
  }
}
