package io.relais.plugins.history;

import io.relais.telemetry.history.Column;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Summarizes the points of a measurement, so that queries over long ranges are fast. The summaries
/// are only a cache: [Spans] says where they are valid, and queries read the points everywhere
/// else.
///
/// Each span gets the shortest buckets in which a summary stands for [#VALUES_PER_SUMMARY] values.
/// So the summaries are always much smaller than the points, and slow sensors have none. Where the
/// buckets are shorter than an hour, a second set for whole hours serves the long steps.
///
/// Owner: the writer of the history.
final class SummaryCache {
  private static final int VALUES_PER_SUMMARY = 50;

  /// Queries read so few points quickly, so they are no reason for a transaction.
  private static final int POINTS_MIN = 5_000;

  /// A late point that spoils a bucket counts like this many new points.
  private static final int POINTS_PER_SPOILED_BUCKET = 500;

  /// With fewer points in a minute, short steps are fast enough without buckets of a minute.
  private static final int BUSY_POINTS_PER_MINUTE = 700;

  /// Points can be this late without spoiling a summary.
  private static final long SETTLING_MILLIS = 2 * TimeRange.MINUTE;

  private static final long PAUSE_BETWEEN_PASSES_MILLIS = 10_000;
  private static final long NO_PASS = -1;

  private final Database database;
  private final StoredMeasurement measurement;
  private final Spans spans;
  private long newPoints = POINTS_MIN; // since the last pass began
  private long passMillis = NO_PASS; // how far the current pass over the gaps has come
  private long lastPassMillis;

  SummaryCache(Database database, StoredMeasurement measurement) throws SQLException {
    this.database = database;
    this.measurement = measurement;
    spans = measurement.tables.hasOldFormat ? new Spans() : Spans.read(database, measurement.id);
  }

  /// Call this in the transaction that stores the rows.
  void onWritten(List<MeasurementWriter.Row> rows) throws SQLException {
    int spoiled = 0;
    for (MeasurementWriter.Row row : rows) {
      spoiled += spans.removeBucketAt(row.point().timeNanos() / 1_000_000) ? 1 : 0;
    }
    newPoints += rows.size() + (long) spoiled * POINTS_PER_SPOILED_BUCKET;
    if (spoiled > 0) {
      spans.write(database, measurement.id);
    }
  }

  /// Call this in the transaction that deletes values.
  ///
  /// @param condition selects the deleted series and slots
  void onDeleted(TimeRange range, String condition) throws SQLException {
    measurement.delete(database, measurement.tables.cache(), condition + " AND " + range.sql());
    boolean cutsAtStart = spans.removeBucketAcross(range.from());
    if (spans.removeBucketAcross(range.below()) || cutsAtStart) {
      newPoints += POINTS_PER_SPOILED_BUCKET;
      spans.write(database, measurement.id);
    }
  }

  /// Summarizes a slice of the points that have no summaries.
  ///
  /// @return false if there was nothing to do
  boolean step(long nowMillis) throws SQLException {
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

  /// The current hour waits until it is over, unless it has more than a slice of points.
  private @Nullable Slice sliceOfNewest(TimeRange settled) throws SQLException {
    Slice slice = Slice.first(database, measurement, settled, Slice.VALUES);
    if (slice == null || slice.range().below() < settled.below()) {
      return slice;
    }
    var hours = new TimeRange(settled.from(), TimeRange.floor(settled.below(), TimeRange.HOUR));
    long points = measurement.count(database, hours.sql());
    return points < POINTS_MIN ? null : new Slice(hours, slice.firstMillis(), points);
  }

  /// @param slice null: the gap has no points
  private void summarize(TimeRange gap, @Nullable Slice slice) throws SQLException {
    TimeRange range = slice == null ? gap : slice.range();
    Spans.Buckets buckets = slice == null ? Spans.Buckets.NONE : buckets(slice);
    database.inTransaction(
        () -> {
          measurement.delete(database, measurement.tables.cache(), range.sql());
          if (buckets.millis() > 0) {
            insert(range, buckets.millis(), false);
          }
          if (buckets.withHours()) {
            insert(range, TimeRange.HOUR, true);
          }
          if (slice == null) {
            spans.addEmpty(range);
          } else {
            spans.add(range, buckets);
          }
          spans.write(database, measurement.id);
        });
  }

  private void insert(TimeRange range, long bucketMillis, boolean isOfHours) throws SQLException {
    for (Column column : measurement.columns(Column.Kind.NUMBER)) {
      database.run(
          "INSERT INTO %s BY NAME SELECT *, %s AS is_of_hours FROM (%s)"
              .formatted(
                  measurement.tables.cache(),
                  isOfHours,
                  Summaries.of(
                      measurement,
                      column.slot(),
                      measurement.values(column, range),
                      bucketMillis)));
    }
  }

  private Spans.Buckets buckets(Slice slice) throws SQLException {
    String counts =
        measurement.columns(Column.Kind.NUMBER).stream()
            .map(column -> "count(" + Columns.sql(column) + ")")
            .collect(Collectors.joining(", "));
    record Density(long valuesPerCurve, long lastMillis) {}
    Density density =
        database.read(
            "SELECT avg(n)::BIGINT, epoch_ns(max(t)) // 1000000 FROM (SELECT unnest([%s]) AS n, max(time) AS t FROM %s WHERE %s GROUP BY series) WHERE n > 0"
                .formatted(counts, measurement.points(), slice.range().sql()),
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
