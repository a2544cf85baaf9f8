package io.relais.broker.rate;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A lock-free token bucket that all loops share. It refills at `perSecond` tokens per second and
/// holds at most one second of tokens, which is the maximum burst.
///
/// Instead of a token count, the bucket stores `zeroBalanceNanos`: the time at which its balance is
/// zero. If that time is a second or more in the past, the bucket is full. If it is in the future,
/// the bucket is in debt. Messages are always accepted, even if they put the bucket into debt, but
/// their connection then pauses until the refill has covered the debt. Other requests are refused
/// if no token is available.
///
/// For messages, each loop prefetches the tokens of one millisecond, so that the shared state need
/// not change for every message.
///
/// Owner: any loop. Each loop has its own slot in `prefetched`.
final class AtomicTokenBucket {
  private static final VarHandle ZERO_BALANCE_TIME;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long MILLI_NANOS = 1_000_000;
  private static final long REPORT_THRESHOLD_NANOS = 50 * MILLI_NANOS;
  private static final int PREFETCH_STRIDE = 8; // keeps the loops' slots on separate cache lines
  private static final long[] NO_PREFETCH = {};

  static {
    try {
      ZERO_BALANCE_TIME =
          MethodHandles.lookup()
              .findVarHandle(AtomicTokenBucket.class, "zeroBalanceNanos", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final @Nullable LongConsumer report;
  private final AtomicLong unreportedNanos = new AtomicLong();
  private final long perSecond;
  private final long prefetchTokens;
  private final long[] prefetched;
  // far in the past, so the bucket starts full
  private volatile long zeroBalanceNanos = Long.MIN_VALUE / 2;

  /// @param perSecond the refill rate in tokens per second, at least 1
  /// @param loops the number of loops that prefetch tokens, or 0 to disable prefetching
  /// @param report periodically receives the consumed tokens, expressed as the nanoseconds needed
  ///   to refill them (see [#debit]), or null if usage is not reported
  AtomicTokenBucket(long perSecond, int loops, @Nullable LongConsumer report) {
    this.report = report;
    this.perSecond = perSecond;
    this.prefetchTokens = loops == 0 ? 0 : perSecond / 1_000;
    this.prefetched = prefetchTokens == 0 ? NO_PREFETCH : new long[(loops + 1) * PREFETCH_STRIDE];
  }

  /// Consumes `n` tokens for work that has already happened, even if the bucket goes into debt.
  ///
  /// @return how long the caller must wait, in nanoseconds, or 0 if it need not wait
  long charge(long n, int loop, long nowMillis) {
    long taken = n;
    if (prefetchTokens > 0) {
      int slot = (loop + 1) * PREFETCH_STRIDE - 1;
      long tokensLeft = prefetched[slot] - n;
      if (tokensLeft >= 0) {
        prefetched[slot] = tokensLeft;
        return 0;
      }
      prefetched[slot] = prefetchTokens;
      taken = prefetchTokens - tokensLeft;
    }
    long cost = refillNanos(taken);
    onUsed(cost);
    return debit(cost, nowMillis);
  }

  private void onUsed(long nanos) {
    if (report != null && unreportedNanos.addAndGet(nanos) >= REPORT_THRESHOLD_NANOS) {
      report.accept(unreportedNanos.getAndSet(0));
    }
  }

  /// Removes tokens that were consumed on this node or on another node, even if the bucket goes
  /// into debt.
  ///
  /// @param cost the time needed to refill these tokens, in nanoseconds
  /// @return how long until the bucket is out of debt, in nanoseconds
  long debit(long cost, long nowMillis) {
    long nowNanos = nowMillis * MILLI_NANOS;
    while (true) {
      long before = zeroBalanceNanos;
      long after = Math.max(before, nowNanos - SECOND_NANOS) + cost;
      if (ZERO_BALANCE_TIME.compareAndSet(this, before, after)) {
        return Math.max(0, after - nowNanos);
      }
    }
  }

  boolean hasToken(long nowMillis) {
    return zeroBalanceNanos + refillNanos(1) <= nowMillis * MILLI_NANOS;
  }

  /// Consumes one token if one is available, and returns whether it did.
  boolean tryConsume(long nowMillis) {
    long nowNanos = nowMillis * MILLI_NANOS;
    while (true) {
      long before = zeroBalanceNanos;
      long after = Math.max(before, nowNanos - SECOND_NANOS) + refillNanos(1);
      if (after > nowNanos) {
        return false;
      }
      if (ZERO_BALANCE_TIME.compareAndSet(this, before, after)) {
        onUsed(refillNanos(1));
        return true;
      }
    }
  }

  private long refillNanos(long n) {
    return n * SECOND_NANOS / perSecond;
  }

  /// Returns how long until the bucket is out of debt, in nanoseconds.
  long debtNanos(long nowMillis) {
    return Math.max(0, zeroBalanceNanos - nowMillis * MILLI_NANOS);
  }

  /// Whether the bucket is full, so that it can be replaced by a new bucket without any effect.
  boolean isFull(long nowMillis) {
    return zeroBalanceNanos <= nowMillis * MILLI_NANOS - SECOND_NANOS;
  }
}
