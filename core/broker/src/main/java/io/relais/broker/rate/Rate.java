package io.relais.broker.rate;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Limits how much may happen in a second. All loops share it without a lock. It stores the time
/// until which everything so far is paid for. After a quiet time, this can be up to a second ago.
/// Messages are always accepted, but then their connection pauses until that time. Other requests
/// are refused while that time is in the future.
///
/// For messages, each loop takes the amount of a millisecond in advance. So the shared time need
/// not change for each message.
///
/// Owner: any loop. Each has its own place in `ahead`.
final class Rate {
  private static final VarHandle PAID;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long MILLI_NANOS = 1_000_000;
  private static final long REPORTED_NANOS = 50 * MILLI_NANOS;
  private static final int APART = 8; // keeps loops on other cache lines
  private static final long[] NONE = {};

  static {
    try {
      PAID = MethodHandles.lookup().findVarHandle(Rate.class, "paidNanos", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final @Nullable LongConsumer report;
  private final AtomicLong unreportedNanos = new AtomicLong();
  private final long perSecond;
  private final long aheadMax;
  private final long[] ahead;
  private volatile long paidNanos = Long.MIN_VALUE / 2; // long ago

  /// @param perSecond at least 1
  /// @param loops the number of loops that take amounts in advance; 0: nothing is taken in advance
  /// @param report is told from time to time how much was used, see [#pay]; null: nobody is
  Rate(long perSecond, int loops, @Nullable LongConsumer report) {
    this.report = report;
    this.perSecond = perSecond;
    this.aheadMax = loops == 0 ? 0 : perSecond / 1_000;
    this.ahead = aheadMax == 0 ? NONE : new long[(loops + 1) * APART];
  }

  /// Counts what has already happened.
  ///
  /// @return how long to wait, in nanoseconds; 0: do not wait
  long charge(long n, int loop, long nowMillis) {
    long taken = n;
    if (aheadMax > 0) {
      int slot = (loop + 1) * APART - 1;
      long tokensLeft = ahead[slot] - n;
      if (tokensLeft >= 0) {
        ahead[slot] = tokensLeft;
        return 0;
      }
      ahead[slot] = aheadMax;
      taken = aheadMax - tokensLeft;
    }
    long cost = cost(taken);
    onUsed(cost);
    return pay(cost, nowMillis);
  }

  private void onUsed(long nanos) {
    if (report != null && unreportedNanos.addAndGet(nanos) >= REPORTED_NANOS) {
      report.accept(unreportedNanos.getAndSet(0));
    }
  }

  /// Counts use on this node or on another.
  ///
  /// @param cost the time that the limit needs to allow this much, in nanoseconds
  /// @return how long to wait, in nanoseconds
  long pay(long cost, long nowMillis) {
    long nowNanos = nowMillis * MILLI_NANOS;
    while (true) {
      long before = paidNanos;
      long after = Math.max(before, nowNanos - SECOND_NANOS) + cost;
      if (PAID.compareAndSet(this, before, after)) {
        return Math.max(0, after - nowNanos);
      }
    }
  }

  /// Counts one, if the limit allows it.
  boolean take(long nowMillis) {
    long nowNanos = nowMillis * MILLI_NANOS;
    while (true) {
      long before = paidNanos;
      long after = Math.max(before, nowNanos - SECOND_NANOS) + cost(1);
      if (after > nowNanos) {
        return false;
      }
      if (PAID.compareAndSet(this, before, after)) {
        onUsed(cost(1));
        return true;
      }
    }
  }

  private long cost(long n) {
    return n * SECOND_NANOS / perSecond;
  }

  /// How long to wait until everything is paid for, in nanoseconds.
  long owedNanos(long nowMillis) {
    return Math.max(0, paidNanos - nowMillis * MILLI_NANOS);
  }

  /// Whether the limit is unused, so that this object can be replaced by a new one.
  boolean isQuiet(long nowMillis) {
    return paidNanos <= nowMillis * MILLI_NANOS - SECOND_NANOS;
  }
}
