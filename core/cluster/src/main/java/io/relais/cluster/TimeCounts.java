package io.relais.cluster;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts how long something takes. Instead of single times, it counts ranges of times. Each range
/// is about an eighth of a power of two, starting at a microsecond. So percentiles need little
/// memory.
///
/// Owner: one thread writes, any thread may read. Limits: [#COUNTS] counters. The last one includes
/// everything from 19 hours on.
public final class TimeCounts {
  private static final int PARTS_BITS = 3;
  private static final int PARTS = 1 << PARTS_BITS;
  private static final int DOUBLINGS_MAX = 35;

  /// The number of ranges.
  public static final int COUNTS = (DOUBLINGS_MAX - PARTS_BITS + 2) * PARTS;

  private final AtomicLongArray counts = new AtomicLongArray(COUNTS);
  private final AtomicLong sumNanos = new AtomicLong();

  /// Called by the thread that writes.
  public void add(long nanos) {
    int bucket = place(nanos / 1_000);
    counts.setRelease(bucket, counts.getPlain(bucket) + 1);
    sumNanos.setRelease(sumNanos.getPlain() + nanos);
  }

  public long sumNanos() {
    return sumNanos.getAcquire();
  }

  /// @param micros a power of two
  public static long countBelow(long[] counts, long micros) {
    return Arrays.stream(counts, 0, place(micros)).sum();
  }

  private static int place(long micros) {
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

  /// Adds all counters to an array of [#COUNTS] sums.
  public void addTo(long[] sums) {
    for (int i = 0; i < COUNTS; i++) {
      sums[i] += counts.getAcquire(i);
    }
  }

  /// Returns a percentile in milliseconds; 0 if nothing was counted.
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
