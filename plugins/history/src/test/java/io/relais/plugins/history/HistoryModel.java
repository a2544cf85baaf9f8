package io.relais.plugins.history;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static io.relais.plugins.history.MeterHistory.MINUTE;

import io.relais.rules.history.Deletion;
import io.relais.rules.history.Query;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// A reference model of the history, which computes the expected query results from all individual
/// sensor values.
final class HistoryModel {
  static final long QUARTER = 15 * MINUTE;

  record CurveId(String site, String field) {}

  /// One sensor value in the model.
  ///
  /// @param isSummarized whether the raw point has expired, so that the database has only the
  ///   aggregate of its 15-minute interval
  record Reading(double value, boolean isSummarized) {}

  record Keep(long points, long summaries) {
    boolean isShorterThan(Keep other) {
      return points < other.points || summaries < other.summaries;
    }
  }

  private final Map<CurveId, NavigableMap<Long, Reading>> curves = new HashMap<>();
  private Keep configured;
  private Keep applied;
  private long delayEnd;

  HistoryModel(Keep keep) {
    configured = keep;
    applied = keep;
  }

  HistoryModel copy() {
    var copy = new HistoryModel(configured);
    copy.applied = applied;
    copy.delayEnd = delayEnd;
    curves.forEach((key, curve) -> copy.curve(key).putAll(curve));
    return copy;
  }

  NavigableMap<Long, Reading> curve(CurveId key) {
    return curves.computeIfAbsent(key, _ -> new TreeMap<>());
  }

  /// Returns the oldest timestamp that the history still accepts.
  long oldest(long now) {
    return now - applied.summaries;
  }

  void setRetention(Keep next, long now) {
    if (next.isShorterThan(configured)) {
      delayEnd = now + 7 * DAY;
    }
    configured = next;
    applied =
        new Keep(
            Math.max(next.points, applied.points), Math.max(next.summaries, applied.summaries));
    if (curves.values().stream().allMatch(Map::isEmpty)) {
      applyRetention();
    }
  }

  void applyRetention() {
    applied = configured;
  }

  /// Applies the retention to the readings.
  ///
  /// @param clock the time according to the node's clock, which is never later than the true time
  ///   `now`
  void expire(long now, long clock) {
    if (now >= delayEnd) {
      applyRetention();
    }
    for (NavigableMap<Long, Reading> curve : curves.values()) {
      curve.headMap((clock - applied.summaries) / HOUR * HOUR).clear();
      curve
          .headMap((clock - applied.points) / HOUR * HOUR)
          .replaceAll((_, reading) -> new Reading(reading.value, true));
    }
  }

  boolean hasSummaryAt(CurveId key, long time) {
    return quarter(key, time).values().stream().anyMatch(Reading::isSummarized);
  }

  private NavigableMap<Long, Reading> quarter(CurveId key, long time) {
    long start = time / QUARTER * QUARTER;
    return curve(key).subMap(start, true, start + QUARTER, false);
  }

  void add(CurveId key, long time, double value) {
    curve(key).put(time, new Reading(value, false));
  }

  void replace(CurveId key, long time, double value) {
    delete(key, time, time + 1);
    add(key, time, value);
  }

  void delete(Deletion deletion) {
    for (CurveId key : curves.keySet()) {
      if (deletion.tags().matches(Map.of("site", key.site))
          && (deletion.field() == null || deletion.field().equals(key.field))) {
        delete(key, deletion.fromMillis(), deletion.belowMillis());
      }
    }
  }

  private void delete(CurveId key, long from, long below) {
    for (long edge : List.of(from, below - 1)) {
      NavigableMap<Long, Reading> quarter = quarter(key, edge);
      if (hasSummaryAt(key, edge) && quarter.firstKey() < below && quarter.lastKey() >= from) {
        quarter.clear();
      }
    }
    curve(key).subMap(from, below).clear();
  }

  /// Returns the expected result of a query, keyed by the start time of each time bucket.
  Map<Long, Double> expectedResult(CurveId key, Query query, long clock) {
    NavigableMap<Long, Reading> curve = curve(key);
    Map<Long, List<Long>> steps = new TreeMap<>();
    curve
        .subMap(query.fromMillis(), query.belowMillis())
        .forEach(
            (time, reading) -> {
              if (!query.isRaw() || !reading.isSummarized) {
                steps
                    .computeIfAbsent(
                        query.isRaw() ? time : stepAt(time, 0, query), _ -> new ArrayList<>())
                    .add(time);
              }
            });
    Map<Long, Double> result = new TreeMap<>();
    steps.forEach(
        (step, times) -> {
          var values = times.stream().mapToDouble(time -> value(curve, time)).summaryStatistics();
          result.put(
              step,
              switch (query.aggregate()) {
                case "mean" -> values.getAverage();
                case "min" -> values.getMin();
                case "max" -> values.getMax();
                case "sum" -> values.getSum();
                case "count" -> (double) values.getCount();
                case "increase" -> times.stream().mapToDouble(time -> increase(curve, time)).sum();
                case Query.TIME_WEIGHTED_MEAN -> weightedMean(curve, times, query, clock);
                default -> value(curve, times.getLast());
              });
        });
    return result;
  }

  private static double value(NavigableMap<Long, Reading> curve, long time) {
    return Objects.requireNonNull(curve.get(time)).value;
  }

  /// Returns the start of the query's time bucket that contains `time`, or of the bucket that is
  /// `later` buckets after that one.
  private static long stepAt(long time, int later, Query query) {
    ZoneId zone = Objects.requireNonNullElse(query.zone(), ZoneOffset.UTC);
    if (query.stepMillis() < DAY) {
      long offset =
          1_000L * zone.getRules().getOffset(Instant.ofEpochMilli(time)).getTotalSeconds();
      return ((time + offset) / query.stepMillis() + later) * query.stepMillis() - offset;
    }
    LocalDate day = LocalDate.ofInstant(Instant.ofEpochMilli(time), zone);
    LocalDate start =
        switch (query.stepMonths()) {
          case 0 -> day.plusDays(later);
          case 1 -> day.withDayOfMonth(1).plusMonths(later);
          default -> day.withDayOfYear(1).plusYears(later);
        };
    return start.atStartOfDay(zone).toInstant().toEpochMilli();
  }

  private static double increase(NavigableMap<Long, Reading> curve, long time) {
    Long before = curve.lowerKey(time);
    if (before == null || isDip(curve, time)) {
      return 0;
    }
    double last = value(curve, isDip(curve, before) ? curve.lowerKey(before) : before);
    double value = value(curve, time);
    return isReset(last, value) ? value : value - last;
  }

  private static boolean isDip(NavigableMap<Long, Reading> curve, long time) {
    var before = curve.lowerEntry(time);
    var after = curve.higherEntry(time);
    return before != null
        && after != null
        && value(curve, time) < Math.min(before.getValue().value, after.getValue().value)
        && !isReset(before.getValue().value, after.getValue().value)
        && after.getValue().value <= before.getValue().value + Math.abs(before.getValue().value);
  }

  private static boolean isReset(double before, double value) {
    return value < before - Math.abs(before) / 10;
  }

  private static double weightedMean(
      NavigableMap<Long, Reading> curve, List<Long> times, Query query, long clock) {
    long first = times.getFirst();
    long start =
        curve.lowerKey(first) == null
            ? first
            : Math.max(query.fromMillis(), stepAt(first, 0, query));
    long end =
        Math.max(
            times.getLast(),
            Math.min(stepAt(first, 1, query), Math.min(query.belowMillis(), clock)));
    double area = 0;
    for (long at = start; at < end; ) {
      long next = Math.min(end, Objects.requireNonNullElse(curve.higherKey(at), end));
      area += value(curve, curve.floorKey(at)) * (next - at);
      at = next;
    }
    return end == start ? value(curve, first) : area / (end - start);
  }
}
