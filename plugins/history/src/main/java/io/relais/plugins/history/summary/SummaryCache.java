package io.relais.plugins.history.summary;

import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.Slice;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.Tables;
import io.relais.rules.history.Column;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.duckdb.DuckDBAppender;
import org.jspecify.annotations.Nullable;

/// Precomputes aggregates (summaries) of a measurement's points, so that queries over long ranges
/// are fast. The summaries are only a cache: [Spans] records the time ranges in which they are
/// valid, and queries read the points everywhere else.
///
/// Each range uses the shortest time buckets in which a summary covers at least
/// [#VALUES_PER_SUMMARY] values. The summaries are therefore always much smaller than the points,
/// and slow sensors have none. If the buckets are shorter than an hour, a second set of hourly
/// summaries serves queries that group by long intervals.
///
/// Owner: the history's writer.
public final class SummaryCache {
  private static final int VALUES_PER_SUMMARY = 50;

  /// The minimum number of points worth summarizing. A query can read a smaller number of points
  /// quickly, so summarizing them does not justify a transaction.
  private static final int POINTS_MIN = 5_000;

  /// A late point that invalidates the cached aggregates of a time bucket counts as this many new
  /// points toward [#POINTS_MIN], so that the aggregates are rebuilt sooner.
  private static final int POINTS_PER_INVALIDATED_BUCKET = 500;

  /// Below this rate of points, no one-minute aggregates are cached, because queries that group by
  /// short intervals are fast enough without them.
  private static final int BUSY_POINTS_PER_MINUTE = 700;

  /// Points can arrive this late without invalidating a cached aggregate.
  private static final long SETTLING_MILLIS = 2 * TimeRange.MINUTE;

  private static final long PAUSE_BETWEEN_PASSES_MILLIS = 10_000;
  private static final long NO_PASS = -1;

  private final Database database;
  private final StoredMeasurement measurement;
  private final Spans spans;
  private long newPoints = POINTS_MIN; // points written since the last pass began
  // how far the current pass over the unsummarized time ranges has got, or NO_PASS
  private long passMillis = NO_PASS;
  private long lastPassMillis;

  public SummaryCache(Database database, StoredMeasurement measurement) throws SQLException {
    this.database = database;
    this.measurement = measurement;
    spans = measurement.tables.hasOldFormat ? new Spans() : Spans.read(database, measurement.id);
    measurement.mayHaveSummaries = spans.hasBuckets();
  }

  /// Must be called in the transaction that stores the rows.
  public void onWritten(List<Row> rows) throws SQLException {
    int invalidated = 0;
    long previousMillis = -1;
    for (Row row : rows) {
      long millis = row.point().timeNanos() / 1_000_000;
      invalidated += millis != previousMillis && spans.removeBucketAt(millis) ? 1 : 0;
      previousMillis = millis;
    }
    newPoints += rows.size() + (long) invalidated * POINTS_PER_INVALIDATED_BUCKET;
    if (invalidated > 0) {
      spans.write(database, measurement.id);
    }
  }

  /// Deletes or invalidates the cached aggregates that include deleted values. Must be called in
  /// the transaction that deletes the values.
  ///
  /// @param condition an SQL condition that selects the deleted series and fields
  public void onDeleted(TimeRange range, String condition) throws SQLException {
    measurement.delete(database, measurement.tables.cache(), condition + " AND " + range.sql());
    boolean cutsAtStart = spans.removeBucketAcross(range.from());
    if (spans.removeBucketAcross(range.below()) || cutsAtStart) {
      newPoints += POINTS_PER_INVALIDATED_BUCKET;
      spans.write(database, measurement.id);
    }
  }

  /// Computes missing cached aggregates, for as many points as fit into one short transaction.
  ///
  /// @return false if there was nothing to do
  public boolean step(long nowMillis) throws SQLException {
    if ((passMillis == NO_PASS && !beginPass(nowMillis))
        || measurement.columns(Column.Kind.NUMBER).isEmpty()) {
      return false;
    }
    long settled = nowMillis - SETTLING_MILLIS;
    TimeRange gap = spans.firstGap(passMillis);
    Slice slice;
    if (gap.below() <= settled) {
      slice = Slice.first(database, measurement, gap, Slice.VALUES);
    } else {
      slice = sliceOfNewest(new TimeRange(gap.from(), settled));
      if (slice == null) {
        passMillis = NO_PASS;
        lastPassMillis = nowMillis;
        return true;
      }
    }
    summarize(gap, slice);
    passMillis = slice == null ? gap.below() : slice.range().below();
    return true;
  }

  private boolean beginPass(long nowMillis) {
    if (newPoints < POINTS_MIN
        || Math.abs(nowMillis - lastPassMillis) < PAUSE_BETWEEN_PASSES_MILLIS
        || measurement.tables.hasOldFormat) {
      return false;
    }
    newPoints = 0;
    passMillis = 0;
    return true;
  }

  /// Returns the next part (slice) of the newest time range that has no cached aggregates, or null
  /// if it has too few points. The current hour is not aggregated until it is over, unless it has
  /// more points than fit in one slice.
  private @Nullable Slice sliceOfNewest(TimeRange settled) throws SQLException {
    Slice slice = Slice.first(database, measurement, settled, Slice.VALUES);
    if (slice == null || slice.range().below() < settled.below()) {
      return slice;
    }
    var hours = new TimeRange(settled.from(), TimeRange.floor(settled.below(), TimeRange.HOUR));
    long points = measurement.count(database, hours.sql());
    return points < POINTS_MIN ? null : new Slice(hours, slice.firstMillis(), points);
  }

  /// @param gap a time range that has no valid cached aggregates
  /// @param slice the part of `gap` to aggregate, or null if `gap` has no points
  private void summarize(TimeRange gap, @Nullable Slice slice) throws SQLException {
    TimeRange range = slice == null ? gap : slice.range();
    Spans.Buckets buckets = slice == null ? Spans.Buckets.NONE : buckets(slice);
    database.inTransaction(
        () -> {
          measurement.delete(database, measurement.tables.cache(), range.sql());
          if (buckets.millis() > 0) {
            measurement.mayHaveSummaries = true;
            insert(range, buckets);
          }
          if (slice == null) {
            spans.addEmpty(range);
          } else {
            spans.add(range, buckets);
          }
          spans.write(database, measurement.id);
        });
  }

  private void insert(TimeRange range, Spans.Buckets buckets) throws SQLException {
    for (String numbers : measurement.numbers(range)) {
      database.read(
          "SELECT slot, series, epoch_ns(time), v FROM " + numbers + " ORDER BY 1, 2, 3, 4",
          values -> {
            summarize(values, buckets);
            return true;
          });
    }
  }

  private void summarize(ResultSet values, Spans.Buckets buckets) throws SQLException {
    try (DuckDBAppender rows = measurement.tables.cacheAppender(database)) {
      var shortest = new SummaryBuilder(rows, measurement, buckets.millis(), false);
      var hours = new SummaryBuilder(rows, measurement, TimeRange.HOUR, true);
      while (values.next()) {
        int slot = values.getInt(1);
        int series = values.getInt(2);
        long nanos = values.getLong(3);
        double value = values.getDouble(4);
        shortest.add(slot, series, nanos, value);
        if (buckets.withHours()) {
          hours.add(slot, series, nanos, value);
        }
      }
      shortest.finish();
      hours.finish();
      rows.flush();
    }
  }

  private Spans.Buckets buckets(Slice slice) throws SQLException {
    Tables tables = measurement.tables;
    List<Column> inColumns =
        measurement.columns(Column.Kind.NUMBER).stream()
            .filter(field -> !tables.isMapped(field))
            .toList();
    // The number of values and the last time of each series and field.
    List<String> curves = new ArrayList<>();
    if (!inColumns.isEmpty()) {
      curves.add(
          "SELECT unnest([%s]) AS n, max(time) AS t FROM %s WHERE %s GROUP BY series"
              .formatted(
                  inColumns.stream()
                      .map(column -> "count(" + Columns.sql(column) + ")")
                      .collect(joining(", ")),
                  measurement.points(inColumns),
                  slice.range().sql()));
    }
    if (tables.hasMaps()) {
      curves.add(
          "SELECT count(*) AS n, max(time) AS t FROM %s GROUP BY slot, series"
              .formatted(measurement.numbers(slice.range()).getLast()));
    }
    record Density(long valuesPerCurve, long lastMillis) {}
    Density density =
        database.read(
            "SELECT avg(n)::BIGINT, epoch_ns(max(t)) // 1000000 FROM (%s) WHERE n > 0"
                .formatted(String.join(" UNION ALL ", curves)),
            row -> row.next() ? new Density(row.getLong(1), row.getLong(2)) : new Density(0, 0));
    long length = Math.max(1, density.lastMillis - slice.firstMillis());
    boolean hasWholeHour =
        slice.range().below()
            >= TimeRange.floor(slice.firstMillis(), TimeRange.HOUR) + TimeRange.HOUR;
    boolean isBusy = slice.points() * TimeRange.MINUTE / length >= BUSY_POINTS_PER_MINUTE;
    for (long size : List.of(TimeRange.MINUTE, TimeRange.QUARTER, TimeRange.HOUR)) {
      if ((isBusy || size > TimeRange.MINUTE)
          && density.valuesPerCurve / Math.ceilDiv(length, size) >= VALUES_PER_SUMMARY) {
        return new Spans.Buckets(size, size < TimeRange.HOUR && hasWholeHour);
      }
    }
    return Spans.Buckets.NONE;
  }
}
