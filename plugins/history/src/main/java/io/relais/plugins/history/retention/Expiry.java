package io.relais.plugins.history.retention;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.summary.Quarters;
import io.relais.plugins.history.summary.SummaryCache;
import io.relais.plugins.history.table.LatestValues;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.Slice;
import io.relais.plugins.history.table.Spacers;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.rules.history.Column;
import io.relais.rules.history.PendingDeletion;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deletes the data of one measurement that is older than its [Retention]. If aggregates are kept
/// longer than points, the points are first reduced to 15-minute aggregates ([Quarters]). Each step
/// is one short transaction that leaves the tables consistent, so new points can be written between
/// steps, and a restart loses no progress.
///
/// Owner: the history's writer. Any thread may call [#knownPending] and [#hasCounted].
public final class Expiry {
  /// The maximum number of values in one expiry transaction. It is larger than the usual size, so
  /// that a transaction can aggregate a whole 15-minute interval.
  private static final long QUARTER_VALUES_MAX = 10 * Slice.VALUES;

  /// A batch with at least this many expired points is assumed to be part of an import.
  private static final int IMPORTED_POINTS_MIN = 100;

  private static final long PAUSE_MILLIS = 10_000;

  /// The maximum total time for which the expiry pauses while old points are imported. Without this
  /// limit, a device that keeps sending old points could stop the expiry.
  private static final long PAUSES_MILLIS_MAX = TimeRange.HOUR;

  /// The oldest timestamps that are kept, for raw points and for their 15-minute aggregates.
  private record Cutoff(long points, long summaries) {
    static Cutoff of(RetentionPolicy policy, long nowMillis) {
      return new Cutoff(
          oldest(nowMillis, policy.pointMillis()), oldest(nowMillis, policy.summaryMillis()));
    }

    /// Returns the oldest time to keep. It advances once per hour, or more often if the retention
    /// is short.
    private static long oldest(long nowMillis, long retentionMillis) {
      long unit = TimeRange.MINUTE;
      if (retentionMillis >= 10 * TimeRange.QUARTER) {
        unit = retentionMillis >= 10 * TimeRange.HOUR ? TimeRange.HOUR : TimeRange.QUARTER;
      }
      return TimeRange.floor(Math.max(0, nowMillis - retentionMillis), unit);
    }
  }

  /// The inputs from which a [PendingDeletion] is computed. The data is counted again only if they
  /// change.
  private record Delay(Cutoff current, Cutoff desired, @Nullable Long dueMillis) {}

  private final Database database;
  private final StoredMeasurement measurement;
  private final Retention retention;
  private final LatestValues latest;
  private final SummaryCache cache;
  private final Database.Work removeEmptySeries;
  private @Nullable Cutoff finished;
  private long doneBelowMillis; // the current expiry pass has handled all points before this time
  private long pausedUntilSteadyMillis = Long.MIN_VALUE;
  private long pauseLimitMillis = Long.MAX_VALUE;
  private @Nullable Delay counted;
  private volatile @Nullable RetentionPolicy countedRetention;
  private volatile @Nullable PendingDeletion pending;

  public Expiry(
      Database database,
      StoredMeasurement measurement,
      Retention retention,
      LatestValues latest,
      SummaryCache cache,
      Database.Work removeEmptySeries) {
    this.database = database;
    this.measurement = measurement;
    this.retention = retention;
    this.latest = latest;
    this.cache = cache;
    this.removeEmptySeries = removeEmptySeries;
  }

  /// Pauses the expiry while old points are being imported. Otherwise, the import's first batches
  /// would be replaced by 15-minute aggregates at once. Later points within those intervals would
  /// then be skipped as duplicates or, if they overwrite values, would delete the aggregates.
  public void onWriting(List<Row> rows, RetentionClock clock) {
    RetentionPolicy policy = retention.current();
    if (policy.hasLastingSummaries()) {
      var expired = new TimeRange(0, Cutoff.of(policy, clock.millis()).points);
      if (rows.stream().filter(row -> expired.containsNanos(row.point().timeNanos())).count()
          >= IMPORTED_POINTS_MIN) {
        long now = clock.steadyMillis();
        pauseLimitMillis = Math.min(pauseLimitMillis, now + PAUSES_MILLIS_MAX);
        pausedUntilSteadyMillis = Math.min(pauseLimitMillis, now + PAUSE_MILLIS);
        finished = null;
      }
    }
  }

  /// @return false if there was nothing to do
  public boolean step(RetentionClock clock) throws SQLException {
    Cutoff cutoff = Cutoff.of(retention.current(), clock.millis());
    if (cutoff.equals(finished) || clock.steadyMillis() < pausedUntilSteadyMillis) {
      return false;
    }
    Slice slice = nextSlice(new TimeRange(doneBelowMillis, cutoff.points), cutoff);
    if (slice != null) {
      database.inTransaction(() -> expire(slice.range(), cutoff));
      doneBelowMillis = slice.range().below();
    } else if (doneBelowMillis > 0) {
      doneBelowMillis = 0; // rescan, because an import may have added older points in the meantime
    } else {
      finish(cutoff);
      finished = cutoff;
      pauseLimitMillis = Long.MAX_VALUE;
    }
    return true;
  }

  private @Nullable Slice nextSlice(TimeRange expired, Cutoff cutoff) throws SQLException {
    if (cutoff.summaries >= cutoff.points) {
      // take a larger range, because deleting points without aggregating them first is fast
      return Slice.first(database, measurement, expired, 20 * Slice.VALUES);
    }
    Slice slice = Slice.first(database, measurement, expired, Slice.VALUES);
    if (slice == null) {
      return null;
    }
    long quarterEnd =
        Math.min(expired.below(), TimeRange.ceil(slice.range().below(), TimeRange.QUARTER));
    return quarterEnd == slice.range().below()
        ? slice
        : Slice.first(
            database, measurement, new TimeRange(expired.from(), quarterEnd), QUARTER_VALUES_MAX);
  }

  private void expire(TimeRange range, Cutoff cutoff) throws SQLException {
    var summarized = new TimeRange(Math.max(range.from(), cutoff.summaries), range.below());
    if (!summarized.isEmpty()) {
      Quarters.add(database, measurement, summarized);
      // If one of the deleted points holds the latest value of its series, save the latest values
      // to their own table. Otherwise that value would be lost at a restart, because startup reads
      // recent latest values from the points.
      if (measurement.series.values().stream()
          .flatMap(series -> series.values().stream())
          .anyMatch(value -> summarized.containsNanos(value.timeNanos()))) {
        latest.store();
      }
    }
    measurement.delete(database, measurement.tables.points(), range.sql());
    cache.onDeleted(range, "true");
  }

  private void finish(Cutoff cutoff) throws SQLException {
    var withoutPoints = new TimeRange(0, cutoff.points);
    var withoutSummaries = new TimeRange(0, cutoff.summaries);
    database.inTransaction(
        () -> {
          measurement.delete(database, measurement.tables.quarters(), withoutSummaries.sql());
          database.run(
              "DELETE FROM relais.gaps WHERE measurement = ? AND to_millis < ?",
              measurement.id,
              cutoff.summaries);
          latest.repair(
              measurement.series.values(),
              column -> column.kind() == Column.Kind.TEXT ? withoutPoints : withoutSummaries);
        });
    removeEmptySeries.run();
  }

  public @Nullable PendingDeletion knownPending() {
    return pending;
  }

  /// Whether the count of data that awaits deletion ([#knownPending]) was computed with the given
  /// retention, and so is up to date.
  ///
  /// @param rulePolicy the retention of the measurement's data rule, or null if it has no rule
  public boolean hasCounted(@Nullable RetentionPolicy rulePolicy) {
    RetentionPolicy policy = countedRetention;
    return policy != null && (rulePolicy == null || rulePolicy.equals(policy));
  }

  /// Counts the expired data whose deletion is delayed, either because the retention was shortened
  /// recently or because a clock jump has not been confirmed. It recounts only if the oldest times
  /// to keep or the end of the delay have changed since the last call.
  public void countPending(RetentionClock clock) throws SQLException {
    boolean isClockUnconfirmed = clock.needsConfirmation();
    Long due = isClockUnconfirmed ? null : retention.dueMillis();
    if (isClockUnconfirmed || due != null) {
      var delay =
          new Delay(
              Cutoff.of(retention.current(), clock.millis()),
              Cutoff.of(
                  retention.configured(), isClockUnconfirmed ? clock.wallMillis() : clock.millis()),
              due);
      if (!delay.equals(counted)) {
        counted = delay;
        pending =
            count(delay, due == null ? null : due + clock.wallMillis() - clock.latestMillis());
      }
    } else {
      counted = null;
      pending = null;
    }
    countedRetention = retention.configured();
  }

  private @Nullable PendingDeletion count(Delay delay, @Nullable Long dueMillis)
      throws SQLException {
    Cutoff wantedCutoff = delay.desired;
    record Found(long points, long summaries, long fromMillis) {}
    Found found =
        database.read(
"""
SELECT count(*) FILTER (WHERE is_point), count(*) FILTER (WHERE NOT is_point), epoch_ns(min(since)) // 1000000
FROM (SELECT true AS is_point, time AS since FROM %s WHERE %s UNION ALL SELECT false, since FROM %s WHERE %s)
"""
                .formatted(
                    measurement.points(List.of()),
                    Spacers.IS_POINT
                        + " AND "
                        + new TimeRange(delay.current.points, wantedCutoff.points).sql(),
                    measurement.quarters(),
                    new TimeRange(delay.current.summaries, wantedCutoff.summaries).sql()),
            row ->
                row.next()
                    ? new Found(row.getLong(1), row.getLong(2), row.getLong(3))
                    : new Found(0, 0, 0));
    if (found.points + found.summaries == 0) {
      return null;
    }
    return new PendingDeletion(
        measurement.name(),
        found.points,
        found.summaries,
        found.fromMillis >= wantedCutoff.summaries,
        found.fromMillis,
        found.points > 0 ? wantedCutoff.points : wantedCutoff.summaries,
        dueMillis);
  }
}
