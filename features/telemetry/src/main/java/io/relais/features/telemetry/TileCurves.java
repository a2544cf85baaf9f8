package io.relais.features.telemetry;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.LatestValues;
import io.relais.rest.Times;
import io.relais.telemetry.history.Query;
import io.relais.telemetry.history.TagFilter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/// Decides whether a chart tile shows a state or a meter, and so needs a further curve.
final class TileCurves {
  private static final Set<String> METER_UNITS = Set.of("Wh", "kWh", "MWh", "kvarh", "m³");
  private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

  private TileCurves() {}

  /// The changes of a state, or the consumption of a meter whose tile names no aggregate.
  static Optional<Query> additional(
      Board.Tile tile, TagFilter tags, List<LatestValues> latest, long nowMillis) {
    if (tile.kind() != Board.Kind.CHART || latest.isEmpty()) {
      return Optional.empty();
    }
    boolean isState = isState(tile, latest);
    boolean isMeter =
        tile.aggregate() == null && METER_UNITS.contains(requireNonNullElse(tile.unit(), ""));
    if (!isState && !isMeter) {
      return Optional.empty();
    }
    long range = tile.rangeSeconds() == null ? DAY_MILLIS : 1_000 * tile.rangeSeconds();
    return Optional.of(
        new Query(
            tile.measurement(),
            tile.field(),
            tags,
            nowMillis - range,
            nowMillis,
            isState ? Query.CHANGES : "increase",
            isState ? Query.stepFor(4 * range) : meterStep(range),
            Times.zone("timeZone", tile.timeZone()),
            isState));
  }

  /// Hours, so that the browser can add them up to the days of its own time zone.
  private static long meterStep(long rangeMillis) {
    if (rangeMillis <= HOUR_MILLIS) {
      return TimeUnit.MINUTES.toMillis(1);
    }
    return rangeMillis <= 92 * DAY_MILLIS ? HOUR_MILLIS : DAY_MILLIS;
  }

  /// The history stores booleans as 0 and 1, so these count as states unless they have a unit.
  private static boolean isState(Board.Tile tile, List<LatestValues> latest) {
    if (!requireNonNullElse(tile.aggregate(), "last").matches("last|mean")) {
      return false;
    }
    List<JsonNode> values =
        latest.stream().map(series -> series.values().getFirst().value()).toList();
    return !requireNonNullElse(tile.states(), List.of()).isEmpty()
        || values.stream().allMatch(JsonNode::isString)
        || (tile.unit() == null && values.stream().allMatch(TileCurves::isZeroOrOne));
  }

  private static boolean isZeroOrOne(JsonNode value) {
    return value.isNumber() && (value.doubleValue() == 0 || value.doubleValue() == 1);
  }
}
