package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.plugins.history.table.Summaries;
import io.relais.rules.history.Column;
import io.relais.rules.history.Curves;
import io.relais.rules.history.Query;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.ValueType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Translates a [Query] to SQL, and reads the result.
///
/// Owner: the query thread. Limits: [#SERIES_MAX], [#POINTS_MAX] and [#CHARS_MAX], except in
/// exports.
final class QueryPlan {
  private static final int SERIES_MAX = 100;
  private static final int POINTS_MAX = 100_000;
  private static final int CHARS_MAX = 10_000_000;

  /// The SQL that computes each aggregate function from rows of partial aggregates (count, total,
  /// minimum and so on), as produced by [Readings].
  private static final Map<String, String> OF_READINGS =
      Map.of(
          "mean", "sum(total) / sum(n)",
          "sum", "sum(total)",
          "min", "min(low)",
          "max", "max(high)",
          "last", "arg_max(newest, time)",
          "count", "sum(n)");

  private final Database database;
  private final StoredMeasurement measurement;
  private final Query query;
  private final TimeRange range;
  private final Steps steps;
  private final long nowMillis;
  private final @Nullable Column number;
  private final @Nullable Column text;

  QueryPlan(Database database, StoredMeasurement measurement, Query query, long nowMillis) {
    this.nowMillis = nowMillis;
    range = new TimeRange(query.fromMillis(), query.belowMillis());
    steps = new Steps(query);
    this.database = database;
    this.measurement = measurement;
    this.query = query;
    String field = Objects.requireNonNullElse(query.field(), "");
    number = measurement.column(Column.Kind.NUMBER, field);
    text =
        Set.of("last", "none", "count", Query.CHANGES).contains(query.aggregate())
            ? measurement.column(Column.Kind.TEXT, field)
            : null;
  }

  /// @param hasOwnTimes whether gaps after the range may lack points of the range
  Curves curves(boolean hasOwnTimes) throws SQLException {
    List<StoredSeries> found =
        matching()
            .filter(series -> series.has(number) || series.has(text))
            .limit(SERIES_MAX + 1)
            .toList();
    List<StoredSeries> chosen = found.subList(0, Math.min(SERIES_MAX, found.size()));
    Map<Integer, Curves.Curve> curves = new LinkedHashMap<>();
    chosen.forEach(
        series -> curves.put(series.id, new Curves.Curve(series.tags(), new ArrayList<>())));
    String ordered =
        "SELECT series, at_nanos, number, text, %s AS omits FROM (%s) ORDER BY at_nanos, omits DESC LIMIT %s"
            .formatted(
                isOfChanges() ? "omits" : "false",
                values(chosen, StoredMeasurement.isOneOf(chosen)),
                POINTS_MAX + 1);
    // DuckDB holds the whole result in memory, so the rows beyond the limit get no strings.
    String sql =
        "SELECT series, at_nanos // 1000000, number, if(is_beyond, NULL, text), omits, is_beyond FROM (SELECT *, %s AS is_beyond FROM (%s))"
            .formatted(
                text == null
                    ? "false"
                    : "coalesce(sum(length(text)) OVER (ROWS UNBOUNDED PRECEDING), 0) > "
                        + CHARS_MAX,
                ordered);
    boolean hasMore =
        database.read(
            sql,
            rows -> {
              for (int left = POINTS_MAX; rows.next(); left--) {
                if (left == 0 || rows.getBoolean(6)) {
                  return true;
                }
                String state = rows.getString(4);
                double value = rows.getDouble(3);
                boolean isExactInteger = state != null && !rows.wasNull();
                // a sum can overflow to infinity, which JSON cannot represent
                if (state != null || Double.isFinite(value)) {
                  long millis = rows.getLong(2);
                  Object shown =
                      state == null ? value : isExactInteger ? (Object) Long.valueOf(state) : state;
                  requireNonNull(curves.get(rows.getInt(1)))
                      .points()
                      .add(
                          rows.getBoolean(5)
                              ? List.of(millis, shown, true)
                              : List.of(millis, shown));
                }
              }
              return false;
            });
    return new Curves(
        List.copyOf(curves.values()),
        hasMore || found.size() > SERIES_MAX,
        gaps(hasOwnTimes ? Long.MAX_VALUE : query.belowMillis()));
  }

  private List<Curves.Gap> gaps(long belowMillis) throws SQLException {
    List<Curves.Gap> gaps = new ArrayList<>();
    database.each(
        "SELECT from_millis, to_millis FROM relais.gaps WHERE measurement = ? AND to_millis > ? AND from_millis < ? ORDER BY 1 LIMIT 100",
        row ->
            gaps.add(new Curves.Gap(Math.max(query.fromMillis(), row.getLong(1)), row.getLong(2))),
        measurement.id,
        query.fromMillis(),
        belowMillis);
    return gaps;
  }

  /// Returns a statement with the columns of an export: time, tags and fields.
  String table(@Nullable String label) throws SQLException {
    List<StoredSeries> chosen = matching().toList();
    String series = query.tags().tags().isEmpty() ? "true" : StoredMeasurement.isOneOf(chosen);
    if (query.field() == null) {
      return measurement.selectForExport()
          + " WHERE "
          + series
          + " AND "
          + range.sql()
          + " ORDER BY 1";
    }
    Column field = number == null ? text : number;
    if (field == null) {
      throw new QueryException(
          "'%s' has no field '%s' for the aggregate %s"
              .formatted(measurement.name(), query.field(), query.aggregate()));
    }
    return "SELECT make_timestamp_ns(at_nanos) AS time, %s%s AS %s FROM (%s)%s ORDER BY 1"
        .formatted(
            measurement.columns(Column.Kind.TAG).stream()
                .map(tag -> Columns.labeled(tag) + ", ")
                .collect(Collectors.joining()),
            (text == null && !roundsIntegers(field)) || query.aggregate().equals("count")
                ? "number"
                : "coalesce(text, number::VARCHAR)",
            Database.name(label == null ? field.label() : label),
            values(chosen, series),
            measurement.withTags());
  }

  /// Whether the `number` column of the result lacks digits that its `text` column has.
  private boolean roundsIntegers(Column field) {
    return keepsIntegers()
        && measurement.numberTypes(field).hasLargeIntegers()
        && !(query.isRaw() && measurement.typeOf(field) == ValueType.INTEGER);
  }

  private Stream<StoredSeries> matching() {
    return measurement.series.values().stream().filter(query.tags()::matches);
  }

  /// Returns a statement with the columns `series`, `at_nanos`, `number` and `text`.
  ///
  /// @param series an SQL condition that matches the chosen series
  private String values(List<StoredSeries> chosen, String series) throws SQLException {
    String inRange = isOfChanges() ? changes(series) : valuesInRange(chosen, series);
    return query.withPrevious()
        ? inRange
            + " UNION ALL SELECT series, epoch_ns(time), number, text%s FROM "
                .formatted(isOfChanges() ? ", false" : "")
            + previous(chosen, series)
        : inRange;
  }

  private boolean isOfChanges() {
    return query.aggregate().equals(Query.CHANGES);
  }

  private String changes(String series) throws SQLException {
    String summaries =
        "%s WHERE slot = %s AND %s AND %s"
            .formatted(
                measurement.quarters(), number == null ? -1 : number.slot(), series, range.sql());
    String values =
        "(SELECT series, time, %s AS number, %s AS text, false AS omits FROM %s UNION ALL %s)"
            .formatted(
                numbers(), texts(), points(series, range), StateChanges.ofSummaries(summaries));
    return "SELECT * FROM (" + StateChanges.of(values, steps, gaps(query.belowMillis())) + ")";
  }

  /// Returns a table expression with the last value of each series before the range.
  private String previous(List<StoredSeries> chosen, String series) throws SQLException {
    TimeRange searched =
        number != null && text == null
            ? new Readings(database, measurement, number).before(range.from(), chosen)
            : new TimeRange(0, range.from());
    return "(SELECT series, max(t) AS time, arg_max_null(v, t) AS number, arg_max_null(s, t) AS text FROM (SELECT *, time AS t FROM %s) GROUP BY series)"
        .formatted(withTexts(series, searched));
  }

  private String numbers() {
    return number == null ? "NULL::DOUBLE" : Columns.sql(number);
  }

  private String texts() {
    String strings = text == null ? "NULL::VARCHAR" : Columns.sql(text);
    return keepsIntegers() ? "coalesce(%s, exact)".formatted(strings) : strings;
  }

  /// Whether the result consists of stored values, some of which a double cannot hold. Their digits
  /// are then passed along as the row's text, next to the rounded number.
  private boolean keepsIntegers() {
    if (number == null || !measurement.hasExactIntegers(number)) {
      return false;
    }
    // For other integers, these aggregates come from summaries, which is faster.
    return Set.of("last", "min", "max").contains(query.aggregate())
        ? measurement.numberTypes(number).hasLargeIntegers()
        : query.isRaw() || isOfChanges();
  }

  private String points(String series, TimeRange within) {
    return "%s WHERE %s AND (%s IS NOT NULL OR %s IS NOT NULL) AND %s"
        .formatted(
            keepsIntegers()
                ? measurement.pointsWithExactIntegers(requireNonNull(number), text)
                : measurement.points(Stream.of(number, text).filter(Objects::nonNull).toList()),
            series,
            numbers(),
            texts(),
            within.sql());
  }

  /// Returns a table expression with the columns `n` (count), `v` (number) and `s` (string). It has
  /// one row per point, and where points have expired, one row per remaining 15-minute aggregate.
  private String withTexts(String series, TimeRange within) {
    return withTexts(series, within, "newest");
  }

  /// @param ofSummary the column of a 15-minute aggregate that stands for its values
  private String withTexts(String series, TimeRange within, String ofSummary) {
    return "(SELECT series, time, 1 AS n, %s AS v, %s AS s FROM %s UNION ALL SELECT series, time, n, %s, NULL FROM %s WHERE slot = %s AND %s AND %s)"
        .formatted(
            numbers(),
            texts(),
            points(series, within),
            ofSummary,
            measurement.quarters(),
            number == null ? -1 : number.slot(),
            series,
            within.sql());
  }

  private String valuesInRange(List<StoredSeries> chosen, String series) throws SQLException {
    String aggregate = query.aggregate();
    if (query.isRaw() || (number == null && text == null)) {
      return "SELECT series, epoch_ns(time) AS at_nanos, %s AS number, %s AS text FROM %s"
          .formatted(numbers(), texts(), points(series, range));
    }
    if (keepsIntegers() && !aggregate.equals("last")) {
      boolean isMin = aggregate.equals("min");
      return grouped(
          aggregate + "(v)",
          "first(s ORDER BY v %1$s, s::BIGINT %1$s)".formatted(isMin ? "ASC" : "DESC"),
          withTexts(series, range, isMin ? "low" : "high"));
    }
    if (number == null || text != null || keepsIntegers()) {
      return aggregate.equals("count")
          ? grouped("sum(n)", "NULL", withTexts(series, range))
          : grouped("arg_max_null(v, time)", "arg_max_null(s, time)", withTexts(series, range));
    }
    if (aggregate.startsWith("p")) {
      return grouped(
          "quantile_cont(%s, %s / 100)".formatted(numbers(), aggregate.substring(1)),
          "NULL",
          points(series, range));
    }
    var readings = new Readings(database, measurement, number);
    return switch (aggregate) {
      case "increase" -> increases(readings, chosen, series);
      case Query.TIME_WEIGHTED_MEAN -> timeWeightedMeans(readings, chosen, series);
      default ->
          grouped(
              requireNonNull(OF_READINGS.get(aggregate)),
              "NULL",
              readings.totals(range, series, steps::consistOf));
    };
  }

  /// Returns a statement with a counter's increase per time bucket. The increase between two values
  /// belongs to the bucket of the later value.
  ///
  /// Dips are ignored. A dip is a single low value from which the counter recovers, as in `100, 0,
  /// 101`. A precomputed row that aggregates several values already excludes the dips inside it,
  /// but only the neighboring rows show whether its first or last value is a dip.
  private String increases(Readings readings, List<StoredSeries> chosen, String series)
      throws SQLException {
    List<TimeRange> ranges =
        List.of(
            readings.before(range.from(), chosen), range, readings.after(range.below(), chosen));
    String rows =
        withNeighbors(
            "lead(oldest) OVER w AS later, coalesce(lag(second_newest) OVER w, lag(newest, 2) OVER w) AS second_earlier",
            readings.counts(ranges, series, steps::consistOf));
    String withoutDips =
"""
(SELECT series, time, %s AS last_good, CASE WHEN %s THEN second_oldest ELSE oldest END AS first_good,
  oldest, increase - CASE WHEN %s THEN %s ELSE 0 END AS inside
FROM %s)
"""
            .formatted(
                Summaries.lastGoodValue("second_earlier", "earlier", "oldest"),
                Summaries.isDip("earlier", "oldest", "coalesce(second_oldest, later)"),
                Summaries.isDip("second_newest", "newest", "later"),
                Summaries.increase("second_newest", "newest"),
                rows);
    // If a row's only value is a dip (a single low reading that is ignored), `first_good` is NULL,
    // and the row adds nothing.
    return grouped(
        "round(fsum(%s + coalesce(inside - (first_good - oldest), 0)), 9)"
            .formatted(Summaries.increase("last_good", "first_good")),
        "NULL",
        withoutDips);
  }

  /// Returns a statement with the time-weighted mean per time bucket. Each value applies until the
  /// next value, even across bucket boundaries. The time before the first value of a series does
  /// not count, and neither does the future.
  private String timeWeightedMeans(Readings readings, List<StoredSeries> chosen, String series)
      throws SQLException {
    String rows =
        withNeighbors(
            "lag(epoch_ns(time)) OVER w AS earlier_nanos",
            readings.areas(
                List.of(readings.before(range.from(), chosen), range), series, steps::consistOf));
    return
"""
SELECT series, at_nanos,
  CASE WHEN end_nanos > start_nanos
    THEN (integral + last_value * (end_nanos - last_nanos) / 1e9) / ((end_nanos - start_nanos) / 1e9)
    ELSE last_value END AS number,
  NULL::VARCHAR AS text
FROM (
  SELECT series, %1$s AS at_nanos, min(lasted_from) AS start_nanos, max(epoch_ns(time)) AS last_nanos,
    greatest(last_nanos, least(%2$s, %3$d)) AS end_nanos, arg_max(newest, time) AS last_value,
    sum(coalesce(area, 0) + coalesce(earlier * (epoch_ns(since) - lasted_from) / 1e9, 0)) AS integral
  FROM (
    SELECT *, CASE WHEN earlier IS NULL THEN epoch_ns(since) ELSE greatest(earlier_nanos, %1$s, %4$d) END AS lasted_from
    FROM (SELECT *, %5$s AS step FROM %6$s))
  GROUP BY series, step)
"""
        .formatted(
            steps.utc("step"),
            steps.utc(steps.next("step")),
            TimeUnit.MILLISECONDS.toNanos(Math.min(range.below(), nowMillis)),
            TimeUnit.MILLISECONDS.toNanos(range.from()),
            steps.local(),
            rows);
  }

  /// Returns the rows in the query's range, with an `earlier` column that holds the value before
  /// each row.
  ///
  /// @param columns additional column expressions, which may use the window `w`
  private String withNeighbors(String columns, String rows) {
    return "(SELECT *, lag(newest) OVER w AS earlier, %s FROM %s WINDOW w AS (PARTITION BY series ORDER BY time, newest)) WHERE %s"
        .formatted(columns, rows, range.sql());
  }

  private String grouped(String ofNumber, String ofText, String from) {
    return "SELECT series, %s AS at_nanos, number, text FROM (SELECT series, %s AS step, (%s)::DOUBLE AS number, %s::VARCHAR AS text FROM %s GROUP BY 1, 2)"
        .formatted(steps.utc("step"), steps.local(), ofNumber, ofText, from);
  }
}
