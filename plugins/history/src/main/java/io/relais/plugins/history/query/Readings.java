package io.relais.plugins.history.query;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.summary.Quarters;
import io.relais.plugins.history.summary.Spans;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.MinuteSummaries;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.rules.history.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Builds SQL that reads the values of one numeric field from as few rows as possible, by using
/// summaries (precomputed aggregates) instead of raw points. Each row has the columns of
/// `Summaries`, and a raw point appears as a summary of one value.
///
/// Owner: the query thread, within its transaction.
final class Readings {
  /// The maximum number of scans with which a query reads points. Each scan can skip the data
  /// outside its range.
  private static final int SCANS_MAX = 6;

  /// How far to search before or after a query's range for the neighboring values, in milliseconds.
  /// The distances are tried in order, and the last one is unlimited.
  private static final List<Long> DISTANCES = List.of(2 * TimeRange.DAY, TimeRange.ALL.below());

  /// The columns that a query needs. Each additional column increases the planning time.
  ///
  /// @param ofPoint the expressions that compute these columns for a raw point, from `time` and the
  ///   value `v`
  private record Shape(String ofCache, String ofQuarter, String ofPoint) {
    Shape(String ofSummary, String ofPoint) {
      this(ofSummary, ofSummary, ofPoint);
    }
  }

  private static final Shape TIMES = new Shape("n, since", "1, time");
  private static final Shape TOTALS = new Shape("n, newest, total, low, high", "1, v, v, v, v");
  private static final Shape TOTALS_WITH_FIRST =
      new Shape("n, newest, total, low, high, since, oldest", "1, v, v, v, v, time, v");
  private static final Shape COUNTER =
      new Shape(
          "n, oldest, newest, increase, second_oldest, second_newest",
          // Aggregate rows that earlier versions stored lack `second_oldest` and `second_newest`.
          // With these fallbacks, the first and last value of such a row are never ignored as a
          // brief dip of the counter.
          "n, oldest, newest, increase, coalesce(second_oldest, CASE WHEN n > 1 THEN oldest END) AS second_oldest, coalesce(second_newest, CASE WHEN n > 1 THEN newest END) AS second_newest",
          "1, v, v, 0, NULL, NULL");
  private static final Shape AREAS =
      new Shape(
          "since, newest, coalesce(area, 0)",
          // Aggregate rows that earlier versions stored lack `area`, the integral of the value over
          // time. Estimate it from the plain mean, which gives all values of the row the same
          // weight.
          "since, newest, coalesce(area, total / n * (epoch_ns(time) - epoch_ns(since)) / 1e9) AS area",
          "time, v, 0");

  private final Database database;
  private final StoredMeasurement measurement;
  private final Column column;
  private final Spans spans;

  Readings(Database database, StoredMeasurement measurement, Column column) throws SQLException {
    this.database = database;
    this.measurement = measurement;
    this.column = column;
    spans = measurement.mayHaveSummaries ? Spans.read(database, measurement.id) : new Spans();
  }

  /// Returns a table expression for aggregates that do not depend on the order of the values.
  ///
  /// @param series an SQL condition that selects the series
  /// @param fits tests whether the query can use aggregates that were precomputed with the given
  ///   bucket size
  String totals(TimeRange range, String series, LongPredicate fits) throws SQLException {
    var minutes =
        new TimeRange(
            TimeRange.ceil(range.from(), TimeRange.MINUTE),
            TimeRange.floor(range.below(), TimeRange.MINUTE));
    if (!measurement.tables.hasOldFormat || minutes.isEmpty() || !fits.test(TimeRange.MINUTE)) {
      return table(TOTALS, List.of(range), series, fits);
    }
    List<String> scans = new ArrayList<>();
    scans.add(minutes.sql() + " AND " + MinuteSummaries.inNewestChunk(database, measurement));
    remainder(range, List.of(minutes)).forEach(edge -> scans.add(edge.sql()));
    return union(
        quarters(TOTALS, range, series),
        MinuteSummaries.select(measurement, ofField(series) + " AND " + minutes.sql()),
        points(TOTALS, scans, series));
  }

  boolean hasCachedSummaries(TimeRange range, LongPredicate fits) {
    return !spans.summarized(range, fits).isEmpty();
  }

  /// Returns a table expression of partial aggregates like [#totals], but adds the first time and
  /// value of each row. The table also includes the points of one extra millisecond on either side
  /// of the range, so that the caller can filter it with nanosecond precision.
  ///
  /// @param withQuarters whether to include the 15-minute aggregates that remain of expired points.
  ///   The caller may pass false only if [#hasCachedSummaries] is true for the range
  String totalsWithFirst(TimeRange range, String series, LongPredicate fits, boolean withQuarters) {
    return table(
        TOTALS_WITH_FIRST,
        new TimeRange(range.from() - 1, range.below() + 1),
        spans.summarized(range, fits),
        series,
        withQuarters);
  }

  /// Returns a table expression for computing the increase of a counter.
  String counts(List<TimeRange> ranges, String series, LongPredicate fits) {
    return table(COUNTER, ranges, series, fits);
  }

  /// Returns a table expression for computing a time-weighted mean.
  String areas(List<TimeRange> ranges, String series, LongPredicate fits) {
    return table(AREAS, ranges, series, fits);
  }

  /// @param ranges consecutive time ranges. Cached aggregates are not used where their time bucket
  ///   crosses a boundary between two of the ranges
  private String table(Shape shape, List<TimeRange> ranges, String series, LongPredicate fits) {
    var whole = new TimeRange(ranges.getFirst().from(), ranges.getLast().below());
    List<Spans.Part> parts =
        ranges.stream().flatMap(range -> spans.summarized(range, fits).stream()).toList();
    return table(shape, whole, parts, series, true);
  }

  private String table(
      Shape shape, TimeRange whole, List<Spans.Part> parts, String series, boolean withQuarters) {
    List<TimeRange> raw = remainder(whole, parts.stream().map(Spans.Part::range).toList());
    return union(
        withQuarters ? quarters(shape, whole, series) : "",
        cached(shape, parts, true, series),
        cached(shape, parts, false, series),
        points(shape, scans(raw).stream().map(TimeRange::sql).toList(), series));
  }

  private String cached(Shape shape, List<Spans.Part> parts, boolean isOfHours, String series) {
    List<TimeRange> ranges =
        parts.stream()
            .filter(part -> part.isOfHours() == isOfHours)
            .map(Spans.Part::range)
            .toList();
    return ranges.isEmpty()
        ? ""
        : select(
            shape.ofCache,
            measurement.cache(),
            String.join(
                " AND ", "is_of_hours = " + isOfHours, ofField(series), TimeRange.sql(ranges)));
  }

  /// Combines statements with UNION ALL, skipping empty strings. The first statement names the
  /// columns.
  private static String union(String... statements) {
    return Stream.of(statements)
        .filter(statement -> !statement.isEmpty())
        .collect(Collectors.joining(" UNION ALL ", "(", ")"));
  }

  private static String select(String columns, String table, String condition) {
    return "SELECT series, time, %s FROM %s WHERE %s".formatted(columns, table, condition);
  }

  private String quarters(Shape shape, TimeRange range, String series) {
    return select(
        shape.ofQuarter,
        Quarters.withAllColumns(measurement),
        ofField(series) + " AND " + range.sql());
  }

  /// @param scans one SQL condition per scan
  private String points(Shape shape, List<String> scans, String series) {
    if (scans.isEmpty()) {
      return "";
    }
    String value = Columns.sql(column);
    return scans.stream()
        .map(
            scan ->
                select(
                    value + "::DOUBLE AS v",
                    measurement.points(List.of(column)),
                    String.join(" AND ", value + " IS NOT NULL", series, scan)))
        .collect(
            Collectors.joining(
                " UNION ALL ", "SELECT series, time, " + shape.ofPoint + " FROM (", ")"));
  }

  private String ofField(String series) {
    return "slot = " + column.slot() + " AND " + series;
  }

  private static List<TimeRange> remainder(TimeRange whole, List<TimeRange> taken) {
    List<TimeRange> rest = new ArrayList<>();
    long from = whole.from();
    for (TimeRange part : taken) {
      rest.add(new TimeRange(from, part.from()));
      from = part.below();
    }
    rest.add(new TimeRange(from, whole.below()));
    rest.removeIf(TimeRange::isEmpty);
    return rest;
  }

  /// Groups sorted ranges into at most [#SCANS_MAX] scans, by splitting at the largest gaps.
  private static List<List<TimeRange>> scans(List<TimeRange> ranges) {
    Set<Integer> starts =
        IntStream.range(1, ranges.size())
            .boxed()
            .sorted(Comparator.comparingLong(i -> ranges.get(i - 1).below() - ranges.get(i).from()))
            .limit(SCANS_MAX - 1)
            .collect(Collectors.toSet());
    List<List<TimeRange>> scans = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      if (i == 0 || starts.contains(i)) {
        scans.add(new ArrayList<>());
      }
      scans.getLast().add(ranges.get(i));
    }
    return scans;
  }

  /// Returns a range that ends at the given time and contains the last two values of each series
  /// before that time.
  TimeRange before(long millis, List<StoredSeries> series) throws SQLException {
    long from = millis;
    Set<StoredSeries> missing = new HashSet<>(series);
    for (long distance : DISTANCES) {
      var range = new TimeRange(Math.max(0, millis - distance), millis);
      for (long found : search(range, missing, "list_min(max(since, 2))", 2)) {
        from = Math.min(from, found);
      }
    }
    return new TimeRange(from, millis);
  }

  /// Returns a range that starts at the given time and contains the first value of each series from
  /// that time on.
  TimeRange after(long millis, List<StoredSeries> series) throws SQLException {
    long below = millis;
    var later = new TimeRange(millis, TimeRange.ALL.below());
    Set<StoredSeries> missing = new HashSet<>(series);
    missing.removeIf(candidate -> !candidate.hasLatestIn(column, later));
    for (long distance : DISTANCES) {
      var range = new TimeRange(millis, Math.min(later.below(), millis + distance));
      for (long found : search(range, missing, "min(time)", 1)) {
        below = Math.max(below, found + 1);
      }
    }
    return new TimeRange(millis, below);
  }

  /// Evaluates the `time` expression for each series that has values in the range.
  ///
  /// @param missing the series to search. Series with enough values in the range are removed from
  ///   this set
  private List<Long> search(TimeRange range, Set<StoredSeries> missing, String time, int enough)
      throws SQLException {
    List<Long> times = new ArrayList<>();
    if (!missing.isEmpty()) {
      Set<Integer> complete = new HashSet<>();
      database.each(
          "SELECT series, sum(n), epoch_ns(%s) // 1000000 FROM %s GROUP BY series"
              .formatted(
                  time,
                  table(TIMES, List.of(range), StoredMeasurement.isOneOf(missing), unused -> true)),
          row -> {
            times.add(row.getLong(3));
            if (row.getLong(2) >= enough) {
              complete.add(row.getInt(1));
            }
          });
      missing.removeIf(series -> complete.contains(series.id));
    }
    return times;
  }
}
