package io.relais.cluster.state;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// A histogram of durations, which provides percentiles with little memory. The smallest buckets
/// are one microsecond wide. Above those, each power of two is divided into eight buckets.
///
/// Owner: one thread writes, any thread may read. Limits: [#COUNTS] counters. The last counter
/// includes all durations of 19 hours or more.
public final class TimeCounts {
  private static final int PARTS_BITS = 3;
  private static final int PARTS = 1 << PARTS_BITS;
  private static final int DOUBLINGS_MAX = 35;

  /// The number of buckets.
  public static final int COUNTS = (DOUBLINGS_MAX - PARTS_BITS + 2) * PARTS;

  private final AtomicLongArray counts = new AtomicLongArray(COUNTS);
  private final AtomicLong sumNanos = new AtomicLong();

  /// Records a duration. Must be called by the writing thread.
  public void add(long nanos) {
    int bucket = bucketOf(nanos / 1_000);
    counts.setRelease(bucket, counts.getPlain(bucket) + 1);
    sumNanos.setRelease(sumNanos.getPlain() + nanos);
  }

  public long sumNanos() {
    return sumNanos.getAcquire();
  }

  /// Returns how many of the counted durations are shorter than `micros`.
  ///
  /// @param micros the limit in microseconds, which must be a power of two
  public static long countBelow(long[] counts, long micros) {
    return Arrays.stream(counts, 0, bucketOf(micros)).sum();
  }

  private static int bucketOf(long micros) {
    if (micros < PARTS) {
      return (int) Math.max(0, micros);
    }
    int doublings = 63 - Long.numberOfLeadingZeros(micros);
    if (doublings > DOUBLINGS_MAX) {
      return COUNTS - 1;
    }
    int part = (int) (micros >>> doublings - PARTS_BITS) & PARTS - 1;
    return (doublings - PARTS_BITS + 1) * PARTS + part;
  }

  /// Adds each bucket's count to the corresponding element of `sums`, which must have [#COUNTS]
  /// elements.
  public void addTo(long[] sums) {
    for (int i = 0; i < COUNTS; i++) {
      sums[i] += counts.getAcquire(i);
    }
  }

  /// Returns a percentile in milliseconds, or 0 if nothing was counted.
  public static double millis(long[] counts, int percent) {
    long all = 0;
    for (long count : counts) {
      all += count;
    }
    if (all == 0) {
      return 0;
    }
    long rank = Math.ceilDiv(all * percent, 100);
    int bucket = 0;
    for (long seen = counts[0]; seen < rank; seen += counts[bucket]) {
      bucket++;
    }
    return atMostMicros(bucket) / 1_000.0;
  }

  private static long atMostMicros(int bucket) {
    if (bucket < PARTS) {
      return bucket + 1L;
    }
    return (PARTS + bucket % PARTS + 1L) << bucket / PARTS - 1;
  }
}
