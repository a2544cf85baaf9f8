package io.relais.features.telemetry;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Alarm;
import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.Curves;
import io.relais.api.LatestValues;
import io.relais.api.StoredField;
import io.relais.broker.control.ApiException;
import io.relais.rest.Times;
import io.relais.runtime.Clock;
import io.relais.telemetry.history.Query;
import io.relais.telemetry.history.TagFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Fills boards from the history, taking turns curve by curve. Tablets that show the same board
/// share an answer.
///
/// Owner: any thread that may wait. Limits: [#SERIES_MAX] in a tile, and about [#POINTS] in a
/// curve.
final class BoardReader {
  private static final int SERIES_MAX = 10;
  private static final int POINTS = 150;
  private static final long DAY_SECONDS = 86_400;

  /// A board counts as open for this long after it was read.
  private static final long OPEN_NANOS = TimeUnit.MINUTES.toNanos(2);

  private record Recent(BoardValues values, long untilNanos) {}

  private record Sparkline(List<List<Object>> points, long untilMillis) {}

  private final Map<StoredField, Sparkline> sparklines = new ConcurrentHashMap<>();
  private final HistoryCalls history;
  private final Supplier<List<Alarm.Watch>> watches;
  private final Clock clock;
  private final Map<Board, CompletableFuture<Recent>> recent = new ConcurrentHashMap<>();
  private final Map<Board, Long> lastReadNanos = new ConcurrentHashMap<>();
  private final Semaphore turns = new Semaphore(2, true);

  BoardReader(HistoryCalls history, Supplier<List<Alarm.Watch>> watches, Clock clock) {
    this.watches = watches;
    this.clock = clock;
    this.history = history;
  }

  BoardValues read(Board given, TileDevices devices) {
    var board =
        new Board(
            given.name(),
            given.tiles().stream().map(one -> withHistory(one, devices)).toList(),
            given.start(),
            given.shared());
    List<BoardValues.Tile> tiles = new ArrayList<>();
    for (BoardValues.Tile stored : stored(board).tiles()) {
      Board.Tile tile = board.tiles().get(tiles.size());
      tiles.add(
          new BoardValues.Tile(
              stored.latest(),
              stored.curves(),
              stored.alarms(),
              stored.problem(),
              stored.sparkline(),
              TileStatus.of(tile, stored.latest(), devices.of(tile), clock.instant())));
    }
    return new BoardValues(board, tiles);
  }

  private static Board.Tile withHistory(Board.Tile of, TileDevices devices) {
    StoredField stored = of.measurement().isEmpty() ? devices.historyOf(of) : null;
    return stored == null
        ? of
        : new Board.Tile(
            of.kind(),
            of.title(),
            stored.measurement(),
            stored.field(),
            stored.tags(),
            of.unit(),
            of.rangeSeconds(),
            of.aggregate(),
            of.timeZone(),
            of.thresholds(),
            of.band(),
            of.states(),
            of.size(),
            of.room(),
            of.device(),
            of.entity(),
            of.staleSeconds());
  }

  private BoardValues stored(Board board) {
    long begun = clock.nanos();
    recent
        .values()
        .removeIf(
            one ->
                one.isDone()
                    && (one.isCompletedExceptionally() || begun - one.join().untilNanos > 0));
    var own = new CompletableFuture<Recent>();
    CompletableFuture<Recent> shared = recent.putIfAbsent(board, own);
    return (shared == null ? own.completeAsync(() -> fill(board, begun), Runnable::run) : shared)
        .join()
        .values;
  }

  private Recent fill(Board board, long begun) {
    flush(board);
    sparklines.values().removeIf(one -> one.untilMillis < clock.millis());
    List<Alarm.Watch> alarms = watches.get();
    var values =
        new BoardValues(board, board.tiles().stream().map(tile -> fill(tile, alarms)).toList());
    // A board that is slow to read is read less often.
    return new Recent(
        values, begun + Math.max(TimeUnit.SECONDS.toNanos(1), 4 * (clock.nanos() - begun)));
  }

  /// A board that stays open must not cause further syncs, so it gets new values with the regular
  /// syncs of the store. Only its first reading forces one.
  private void flush(Board board) {
    Set<String> measurements = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    board.tiles().forEach(tile -> measurements.add(tile.measurement()));
    long now = clock.nanos();
    lastReadNanos.values().removeIf(nanos -> now - nanos > OPEN_NANOS);
    history.flushForBoard(measurements, lastReadNanos.put(board, now) == null);
  }

  private BoardValues.Tile fill(Board.Tile tile, List<Alarm.Watch> alarms) {
    if (tile.measurement().isEmpty()) {
      return new BoardValues.Tile(List.of(), List.of(), List.of(), null);
    }
    try {
      TagFilter tags = HistoryCalls.tags(requireNonNullElse(tile.tags(), List.of()));
      List<LatestValues> latest =
          history.latestOf(tile.measurement(), tile.field(), tags).limit(SERIES_MAX + 1).toList();
      if (latest.size() > SERIES_MAX) {
        return failed("More than " + SERIES_MAX + " series match; choose some by their tags");
      }

      long now = clock.millis();

      return new BoardValues.Tile(
          latest,
          aggregates(tile, latest).stream()
              .map(
                  aggregate ->
                      curves(
                          tile,
                          tags,
                          aggregate,
                          requireNonNullElse(tile.rangeSeconds(), DAY_SECONDS),
                          now))
              .toList(),
          alarms.stream()
              .filter(one -> shows(tile, latest, one.series()))
              .map(Alarm.Watch::title)
              .toList(),
          null,
          hasSparkline(tile, latest) ? sparkline(tile, tags, now) : null,
          null);
    } catch (ApiException e) {
      return failed(String.valueOf(e.problem().detail()));
    }
  }

  private static boolean hasSparkline(Board.Tile tile, List<LatestValues> latest) {
    return tile.kind() == Board.Kind.VALUE
        && tile.size() != Board.Size.SMALL
        && requireNonNullElse(tile.states(), List.of()).isEmpty()
        && latest.size() == 1
        && latest.getFirst().values().getFirst().value().isNumber();
  }

  /// The last day, or less if the history is younger. It is kept for a minute, a young one for
  /// less.
  private List<List<Object>> sparkline(Board.Tile tile, TagFilter tags, long now) {
    var key =
        new StoredField(
            tile.measurement(), tile.field(), requireNonNullElse(tile.tags(), List.of()));
    Sparkline known = sparklines.get(key);
    if (known != null) {
      return known.points;
    }
    List<List<Object>> points = means(tile, tags, DAY_SECONDS, now);
    long seconds =
        points.isEmpty()
            ? DAY_SECONDS
            : (now - ((Number) points.getFirst().getFirst()).longValue()) / 1_000 + 60;
    if (seconds < DAY_SECONDS / 8) {
      points = means(tile, tags, seconds, now);
    }
    sparklines.put(key, new Sparkline(points, now + Math.clamp(10 * seconds, 15_000, 60_000)));
    return points;
  }

  private List<List<Object>> means(Board.Tile tile, TagFilter tags, long seconds, long now) {
    return curves(tile, tags, "mean", seconds, now).series().stream()
        .flatMap(one -> one.points().stream())
        .toList();
  }

  /// One for each curve of a tile.
  private static List<String> aggregates(Board.Tile tile, List<LatestValues> latest) {
    if (tile.kind() == Board.Kind.VALUE) {
      return List.of();
    }
    boolean isState =
        !requireNonNullElse(tile.states(), List.of()).isEmpty()
            || latest.stream().allMatch(series -> series.values().getFirst().value().isString());
    if (isState) {
      return List.of(requireNonNullElse(tile.aggregate(), "last"));
    }
    String aggregate = requireNonNullElse(tile.aggregate(), "mean");
    boolean hasBand = Boolean.TRUE.equals(tile.band()) && !aggregate.matches("increase|sum|count");
    return hasBand ? List.of(aggregate, "min", "max") : List.of(aggregate);
  }

  private static boolean shows(Board.Tile tile, List<LatestValues> latest, StoredField watched) {
    return watched.measurement().equalsIgnoreCase(tile.measurement())
        && (watched.field().isEmpty() || watched.field().equals(tile.field()))
        && latest.stream().anyMatch(one -> StoredField.tagsOf(one.tags()).equals(watched.tags()));
  }

  private static BoardValues.Tile failed(String why) {
    return new BoardValues.Tile(List.of(), List.of(), List.of(), why);
  }

  private Curves curves(
      Board.Tile tile, TagFilter tags, String aggregate, long seconds, long nowMillis) {
    long stepMillis =
        aggregate.equals("increase")
            ? 1_000 * (seconds > 3 * DAY_SECONDS ? DAY_SECONDS : seconds > 3_600 ? 3_600 : 60)
            : Query.stepFor(1_000 * seconds * 600 / POINTS);
    turns.acquireUninterruptibly();
    try {
      return history.curves(
          new Query(
              tile.measurement(),
              tile.field(),
              tags,
              nowMillis - 1_000 * seconds,
              nowMillis,
              aggregate,
              stepMillis,
              Times.zone("timeZone", tile.timeZone()),
              aggregate.equals("last")));
    } finally {
      turns.release();
    }
  }
}
