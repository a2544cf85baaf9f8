package io.relais.features.influxql;

import io.relais.rules.history.QueryException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/// The buckets of `GROUP BY time(interval, offset)`. They start at multiples of the interval in
/// local time, so a day has 23 or 25 hours when daylight-saving time starts or ends.
///
/// Limits: [#BUCKETS_MAX].
record TimeBuckets(long intervalNanos, long offsetNanos, ZoneId zone) {
  private static final int BUCKETS_MAX = 1_000_000;

  /// Returns the start times of the buckets that cover a range, including `toNanos`.
  ///
  /// @throws ArithmeticException if a bucket is outside the representable range of timestamps
  long[] starts(long fromNanos, long toNanos) {
    long count = Long.divideUnsigned(toNanos - fromNanos, intervalNanos);
    if (count < 0 || count >= BUCKETS_MAX) {
      throw new QueryException(
          "GROUP BY time() makes %s buckets, and the limit is %s; choose a longer interval or a shorter time range"
              .formatted(Long.toUnsignedString(count + 1), BUCKETS_MAX));
    }
    long first = Math.subtractExact(fromNanos, offsetNanos);
    long last = Math.subtractExact(toNanos, offsetNanos);
    LongStream.Builder starts = LongStream.builder().add(startOfBucket(first));
    for (long start = endOfBucket(first); start <= last; start = endOfBucket(start)) {
      starts.add(start);
    }
    return starts.build().map(start -> Math.addExact(start, offsetNanos)).toArray();
  }

  private long startOfBucket(long time) {
    long start = truncate(time);
    return Math.min(time, start + clockChange(time, start));
  }

  private long endOfBucket(long time) {
    long end = Math.addExact(truncate(time), intervalNanos);
    long adjusted = end + clockChange(time, end);
    // If a clock change skips the local time at which the bucket ends, the bucket keeps its normal
    // length.
    return adjusted > time && utcOffset(adjusted) == utcOffset(end) ? adjusted : end;
  }

  private long truncate(long time) {
    return Math.subtractExact(
        time, Math.floorMod(Math.addExact(time, utcOffset(time)), intervalNanos));
  }

  /// Returns how much the UTC offset changes between the two times, as at the start of
  /// daylight-saving time. Returns 0 if the bucket interval is less than or equal to that change,
  /// so that such short buckets keep their length.
  private long clockChange(long time, long border) {
    long change = utcOffset(time) - utcOffset(border);
    return Math.abs(change) < intervalNanos ? change : 0;
  }

  private long utcOffset(long time) {
    return TimeUnit.SECONDS.toNanos(offsetAt(zone, time).getTotalSeconds());
  }

  private static ZoneOffset offsetAt(ZoneId zone, long time) {
    return zone instanceof ZoneOffset fixed
        ? fixed
        : zone.getRules().getOffset(Instant.EPOCH.plusNanos(time));
  }
}
