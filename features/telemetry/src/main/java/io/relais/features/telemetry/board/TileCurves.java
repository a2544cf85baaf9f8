package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.LatestValues;
import io.relais.rest.Times;
import io.relais.rules.history.Query;
import io.relais.rules.history.TagFilter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Decides whether a chart tile shows a state (such as on or off) or a meter (such as total
/// energy), and therefore needs an additional curve. The History page implements the same logic in
/// `subjects.ts`, and both are tested with `chart-kinds.txt`.
final class TileCurves {
  private static final Pattern METER_UNITS = Pattern.compile("[kMG]?Wh|k?varh|m³|ft³|CCF");
  private static final Pattern METER_FIELDS =
      Pattern.compile("(?i)(^|[._])(energy([._]total)?|kwh)$");
  private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

  private TileCurves() {}

  /// Returns the query for a chart tile's additional curve, if any. That curve shows the changes of
  /// a discrete value such as on or off, or the consumption of a meter whose tile specifies no
  /// aggregate.
  static Optional<Query> additional(
      Board.Tile tile, TagFilter tags, BoardValues.Tile values, long nowMillis) {
    List<LatestValues> latest = values.latest();
    if (tile.kind() != Board.Kind.CHART || latest.isEmpty()) {
      return Optional.empty();
    }
    BoardValues.Live live = values.live();
    String deviceClass = live.deviceClass();
    String stateClass = live.source() == null ? null : live.source().stateClass();
    boolean isState = isState(tile, latest, deviceClass, stateClass);
    boolean isMeter = tile.aggregate() == null && isMeter(tile, deviceClass, stateClass);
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

  /// Returns the interval between the points of a meter's consumption curve. It is normally one
  /// hour, so that the browser can add up the hours to days in its own time zone.
  private static long meterStep(long rangeMillis) {
    if (rangeMillis <= HOUR_MILLIS) {
      return TimeUnit.MINUTES.toMillis(1);
    }
    return rangeMillis <= 92 * DAY_MILLIS ? HOUR_MILLIS : DAY_MILLIS;
  }

  /// Whether the tile shows a discrete state, such as on or off. Booleans are stored as 0 and 1, so
  /// those values count as states unless they have a unit or a Home Assistant state class.
  private static boolean isState(
      Board.Tile tile, List<LatestValues> latest, String deviceClass, @Nullable String stateClass) {
    if (!requireNonNullElse(tile.aggregate(), "last").matches("last|mean")) {
      return false;
    }
    List<JsonNode> values =
        latest.stream().map(series -> series.values().getFirst().value()).toList();
    return !requireNonNullElse(tile.states(), List.of()).isEmpty()
        || values.stream().anyMatch(JsonNode::isString)
        || deviceClass.equals("enum")
        || (tile.unit() == null
            && stateClass == null
            && values.stream().allMatch(TileCurves::isZeroOrOne));
  }

  private static boolean isMeter(Board.Tile tile, String deviceClass, @Nullable String stateClass) {
    if (stateClass != null) {
      return stateClass.startsWith("total");
    }
    // Tasmota also reports yesterday's energy in kWh, but that value is not a meter.
    if (deviceClass.endsWith("_storage") || tile.field().matches("(?i).*yesterday.*")) {
      return false;
    }
    return tile.unit() == null
        ? METER_FIELDS.matcher(tile.field()).find()
        : METER_UNITS.matcher(tile.unit()).matches();
  }

  private static boolean isZeroOrOne(JsonNode value) {
    return value.isNumber() && (value.doubleValue() == 0 || value.doubleValue() == 1);
  }
}
