package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNullElse;

import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.rules.history.Query;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Builds SQL that computes the start of the step (time bucket) that contains a point. The daylight
/// saving time transitions in the range are written into the SQL, so that the database needs no
/// calendar lookup per row.
final class Steps {
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long WEEK_NANOS = TimeUnit.DAYS.toNanos(7);

  /// The shift that makes weekly time buckets start on a Monday. The epoch, 1 January 1970, is
  /// three days after a Monday.
  private static final long MONDAY_NANOS = TimeUnit.DAYS.toNanos(3);

  private final Query query;
  private final long step;
  private final ZoneOffset first;
  private final List<ZoneOffsetTransition> changes = new ArrayList<>();

  Steps(Query query) {
    this.query = query;
    step = TimeUnit.MILLISECONDS.toNanos(query.stepMillis());
    ZoneRules rules = requireNonNullElse(query.zone(), ZoneOffset.UTC).getRules();
    // Look back a little more than one time bucket. Monthly buckets need a larger margin, because
    // months differ in length.
    long margin = query.stepMonths() > 0 ? 3 * TimeRange.DAY : TimeRange.HOUR;
    Instant from =
        Instant.ofEpochMilli(Math.max(0, query.fromMillis() - query.stepMillis() - margin));
    first = rules.getOffset(from);
    // Time buckets of up to an hour use a single zone offset, so that the hour that repeats when
    // the clocks go back gets separate buckets.
    for (ZoneOffsetTransition change = step > HOUR_NANOS ? rules.nextTransition(from) : null;
        change != null && change.getInstant().toEpochMilli() < query.belowMillis();
        change = rules.nextTransition(change.getInstant())) {
      changes.add(change);
    }
  }

  /// Returns an expression for the start of the time bucket that contains the `time` column, in
  /// nanoseconds of local time.
  String local() {
    String local = "epoch_ns(time) + " + offset("epoch_ns(time)", false);
    if (query.stepMonths() > 0) {
      return "epoch_ns(time_bucket(to_months(%s), make_timestamp((%s) // 1000)))"
          .formatted(query.stepMonths(), local);
    }
    long shift = query.zone() != null && step % WEEK_NANOS == 0 ? MONDAY_NANOS : 0;
    return "(%1$s + %2$s) // %3$s * %3$s - %2$s".formatted(local, shift, step);
  }

  /// Given the start of a time bucket in local time ([#local]), returns an expression for the start
  /// of the next bucket, also in local time.
  String next(String column) {
    return query.stepMonths() > 0
        ? "epoch_ns(make_timestamp(%s // 1000) + to_months(%s))"
            .formatted(column, query.stepMonths())
        : "(%s + %s)".formatted(column, step);
  }

  /// Whether the query can use aggregates that were precomputed for intervals of this size. Each
  /// such interval must lie entirely within one of the query's time buckets.
  boolean consistOf(long bucketMillis) {
    long bucket = TimeUnit.MILLISECONDS.toNanos(bucketMillis);
    return (query.stepMonths() > 0 || step % bucket == 0)
        && nanos(first) % bucket == 0
        && changes.stream()
            .allMatch(
                change ->
                    nanos(change.getOffsetAfter()) % bucket == 0
                        && change.getInstant().toEpochMilli() % bucketMillis == 0);
  }

  /// Returns an expression that converts a result of [#local] back to UTC.
  String utc(String column) {
    return column + " - (" + offset(column, true) + ")";
  }

  private String offset(String nanos, boolean isLocal) {
    var cases = new StringBuilder();
    ZoneOffset last = first;
    for (ZoneOffsetTransition change : changes) {
      long ahead = isLocal ? Math.max(nanos(last), nanos(change.getOffsetAfter())) : 0;
      cases.append(
          " WHEN %s < %s THEN %s"
              .formatted(
                  nanos, TimeUnit.SECONDS.toNanos(change.toEpochSecond()) + ahead, nanos(last)));
      last = change.getOffsetAfter();
    }
    return cases.isEmpty()
        ? Long.toString(nanos(last))
        : "CASE" + cases + " ELSE " + nanos(last) + " END";
  }

  private static long nanos(ZoneOffset offset) {
    return TimeUnit.SECONDS.toNanos(offset.getTotalSeconds());
  }
}
