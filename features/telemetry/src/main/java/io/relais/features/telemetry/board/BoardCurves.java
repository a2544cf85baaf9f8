package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.Curves;
import io.relais.api.LatestValues;
import io.relais.api.StoredField;
import io.relais.rest.Times;
import io.relais.rules.history.Query;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Queries and caches the charts and sparklines of boards (pages of tiles that show device values).
/// At most two queries of recorded values run at once, and boards that are loading at the same time
/// take turns after each query. Clients that show the same board share one result.
///
/// Owner: any thread that may block. Limits: about [#POINTS] points per curve, and one point per
/// [#HEAP_BYTES_PER_POINT] of heap for a board. The device cards of a board have sparklines only if
/// there are at most [#SPARKLINE_CARDS_MAX] cards.
final class BoardCurves {
  private static final int POINTS = 150;
  private static final int HEAP_BYTES_PER_POINT = 1_024;
  private static final int SPARKLINE_CARDS_MAX = 60;
  private static final long DAY_SECONDS = 86_400;

  /// Reading a board forces a disk sync only if the board has not been read for this long.
  private static final long OPEN_NANOS = TimeUnit.MINUTES.toNanos(2);

  /// @param problem why the history query failed, or null if it succeeded
  record OfTile(
      List<Curves> curves, @Nullable List<List<Object>> sparkline, @Nullable String problem) {
    static final OfTile NONE = new OfTile(List.of(), null, null);
    static final OfTile TOO_MANY =
        new OfTile(
            List.of(),
            null,
            "The charts of this board need too much memory; move some to another board");

    long points() {
      return curves.stream()
          .flatMap(result -> result.series().stream())
          .mapToLong(curve -> curve.points().size())
          .sum();
    }
  }

  private record Recent(List<OfTile> tiles, long untilNanos) {}

  private record Sparkline(List<List<Object>> points, long untilMillis) {}

  private final Function<Query, Curves> history;
  private final BiConsumer<Set<String>, Boolean> flush;
  private final Clock clock;
  private final long pointsMax;
  private final Map<StoredField, Sparkline> sparklines = new ConcurrentHashMap<>();
  private final Map<Board, CompletableFuture<Recent>> recent = new ConcurrentHashMap<>();
  private final Map<Board, Long> lastReadNanos = new ConcurrentHashMap<>();
  private final Semaphore turns = new Semaphore(2, true);

  /// @param flush writes the waiting messages of the given measurements to the history, like
  ///   [HistoryEndpoints#flushForBoard]
  BoardCurves(
      Function<Query, Curves> history,
      BiConsumer<Set<String>, Boolean> flush,
      long heapBytes,
      Clock clock) {
    pointsMax = heapBytes / HEAP_BYTES_PER_POINT;
    this.history = history;
    this.flush = flush;
    this.clock = clock;
  }

  /// @param current the current values of the board's tiles, which determine the kind of each curve
  List<OfTile> of(Board board, List<BoardValues.Tile> current) {
    long startNanos = clock.nanos();
    recent
        .values()
        .removeIf(
            result ->
                result.isDone()
                    && (result.isCompletedExceptionally()
                        || startNanos - result.join().untilNanos > 0));
    var created = new CompletableFuture<Recent>();
    CompletableFuture<Recent> shared = recent.putIfAbsent(board, created);
    return (shared == null
            ? created.completeAsync(() -> query(board, current, startNanos), Runnable::run)
            : shared)
        .join()
        .tiles;
  }

  private Recent query(Board board, List<BoardValues.Tile> current, long startNanos) {
    // A board that is read repeatedly must not cause extra disk syncs, so only its first read
    // forces a sync.
    lastReadNanos.values().removeIf(nanos -> startNanos - nanos > OPEN_NANOS);
    flush.accept(BoardReader.measurementsOf(board), lastReadNanos.put(board, startNanos) == null);
    sparklines.values().removeIf(sparkline -> sparkline.untilMillis < clock.millis());

    Set<String> cardsWithoutSparkline = cardDevices(board);
    List<OfTile> tiles = new ArrayList<>();
    long points = 0;
    for (BoardValues.Tile values : current) {
      Board.Tile tile = board.tiles().get(tiles.size());
      boolean hasSparkline =
          fitsSparkline(tile, values.latest())
              && (tile.size() != Board.Size.COMPACT
                  || (isMeasured(values) && cardsWithoutSparkline.remove(tile.device())));
      if (tile.measurement().isEmpty() || values.problem() != null) {
        tiles.add(OfTile.NONE);
      } else if (points > pointsMax && tile.kind() != Board.Kind.VALUE) {
        tiles.add(OfTile.TOO_MANY);
      } else {
        tiles.add(query(tile, values, hasSparkline));
        points += tiles.getLast().points();
      }
    }
    // The longer a board takes to query, the longer its result is cached.
    return new Recent(
        tiles,
        startNanos + Math.max(TimeUnit.SECONDS.toNanos(1), 4 * (clock.nanos() - startNanos)));
  }

  /// Returns the devices that have a card with a sparkline. Each card gets only one sparkline.
  private static Set<String> cardDevices(Board board) {
    Set<String> devices = new HashSet<>();
    for (Board.Tile tile : board.tiles()) {
      if (tile.size() == Board.Size.COMPACT && tile.device() != null) {
        devices.add(tile.device());
      }
    }
    return devices.size() > SPARKLINE_CARDS_MAX ? new HashSet<>() : devices;
  }

  private static boolean fitsSparkline(Board.Tile tile, List<LatestValues> latest) {
    return tile.kind() == Board.Kind.VALUE
        && tile.size() != Board.Size.SMALL
        && requireNonNullElse(tile.states(), List.of()).isEmpty()
        && latest.size() == 1
        && latest.getFirst().values().getFirst().value().isNumber();
  }

  /// Whether the tile shows a measured value, and not an adjustable level such as brightness,
  /// position or speed.
  private static boolean isMeasured(BoardValues.Tile values) {
    return !values.live().deviceClass().matches("brightness|position|speed");
  }

  private OfTile query(Board.Tile tile, BoardValues.Tile values, boolean hasSparkline) {
    List<LatestValues> latest = values.latest();
    long now = clock.millis();
    long seconds = requireNonNullElse(tile.rangeSeconds(), DAY_SECONDS);
    try {
      return new OfTile(
          Stream.concat(
                  aggregates(tile, latest).stream()
                      .map(aggregate -> curves(tile, aggregate, seconds, now)),
                  TileCurves.additional(tile, BoardReader.tagsOf(tile), values, now)
                      .map(this::curves)
                      .stream())
              .toList(),
          hasSparkline ? sparkline(tile, latest.getFirst().values().getFirst(), now) : null,
          null);
    } catch (ApiException e) {
      return new OfTile(List.of(), null, String.valueOf(e.problem().detail()));
    }
  }

  /// Returns the aggregate for each curve of a tile.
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

  /// Returns a sparkline of the last day, or of a shorter time if recording started recently. It is
  /// cached for a hundredth of its time span, between 15 seconds and 5 minutes.
  private List<List<Object>> sparkline(Board.Tile tile, LatestValues.Reading latest, long now) {
    var key =
        new StoredField(
            tile.measurement(), tile.field(), requireNonNullElse(tile.tags(), List.of()));
    Sparkline cached = sparklines.get(key);
    if (cached != null) {
      return cached.points;
    }
    List<List<Object>> points = points(tile, "mean", DAY_SECONDS, now);
    long age = points.isEmpty() ? DAY_SECONDS : (now - millis(points.getFirst())) / 1_000 + 60;
    long seconds = age < DAY_SECONDS / 8 ? age : DAY_SECONDS;
    if (seconds < DAY_SECONDS) {
      points = points(tile, "mean", seconds, now);
    }
    // For an on/off value that is stored as 0 and 1, use the last value, because the mean is a
    // value that the device never had.
    if (isZeroOrOne(latest.value().doubleValue())
        && points.stream().allMatch(point -> number(point) >= 0 && number(point) <= 1)) {
      List<List<Object>> states = points(tile, "last", seconds, now);
      points = states.stream().allMatch(point -> isZeroOrOne(number(point))) ? states : points;
    }
    // Cache an empty sparkline only briefly, so that it appears soon after the first values are
    // stored.
    long cacheMillis = points.isEmpty() ? 15_000 : Math.clamp(10 * seconds, 15_000, 300_000);
    sparklines.put(key, new Sparkline(points, now + cacheMillis));
    return points;
  }

  private static boolean isZeroOrOne(double value) {
    return value == 0 || value == 1;
  }

  private static long millis(List<Object> point) {
    return ((Number) point.getFirst()).longValue();
  }

  private static double number(List<Object> point) {
    return point.getLast() instanceof Number number ? number.doubleValue() : Double.NaN;
  }

  /// Returns the points of the last `seconds`. With the `last` aggregate, the query also returns
  /// the last value from before that range, which this method omits.
  private List<List<Object>> points(Board.Tile tile, String aggregate, long seconds, long now) {
    Curves curves = curves(tile, aggregate, seconds, now);
    long firstMillis = now - 1_000 * seconds - curves.stepMillis();
    return curves.series().stream()
        .flatMap(curve -> curve.points().stream())
        .filter(point -> millis(point) >= firstMillis)
        .toList();
  }

  private Curves curves(Board.Tile tile, String aggregate, long seconds, long nowMillis) {
    long stepMillis =
        aggregate.equals("increase")
            ? 1_000 * (seconds > 3 * DAY_SECONDS ? DAY_SECONDS : seconds > 3_600 ? 3_600 : 60)
            : Query.stepFor(1_000 * seconds * 600 / POINTS);
    return curves(
        new Query(
            tile.measurement(),
            tile.field(),
            BoardReader.tagsOf(tile),
            nowMillis - 1_000 * seconds,
            nowMillis,
            aggregate,
            stepMillis,
            Times.zone("timeZone", tile.timeZone()),
            aggregate.equals("last")));
  }

  private Curves curves(Query query) {
    turns.acquireUninterruptibly();
    try {
      return history.apply(query);
    } finally {
      turns.release();
    }
  }
}
