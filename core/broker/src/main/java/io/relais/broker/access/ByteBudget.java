package io.relais.broker.access;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Limits how much memory several clients may use together, so that many small buffers cannot fill
/// the heap.
///
/// All bytes that are taken must be given back exactly once.
///
/// Owner: any thread.
public final class ByteBudget {
  private final LongSupplier limit;
  private final AtomicLong taken = new AtomicLong();

  public ByteBudget(long max) {
    this(TotalBudget.unlimited(), max, max);
  }

  /// Creates a budget that shrinks from `max` to `min` as the other budgets of the total fill up.
  public ByteBudget(TotalBudget total, long min, long max) {
    if (max <= 0) {
      throw new IllegalArgumentException("a budget of " + max + " bytes");
    }
    this.limit = total.add(min, max, taken::get);
  }

  /// @return false if there is not enough room, in which case nothing is taken
  public boolean take(long bytes) {
    return take(bytes, 0);
  }

  /// @param excessMax the number of bytes by which the budget may be exceeded
  boolean take(long bytes, long excessMax) {
    if (taken.addAndGet(bytes) <= limit() + excessMax) {
      return true;
    }
    taken.addAndGet(-bytes);
    return false;
  }

  public void giveBack(long bytes) {
    taken.addAndGet(-bytes);
  }

  long limit() {
    return limit.getAsLong();
  }

  /// The number of bytes in use.
  public long taken() {
    return taken.get();
  }
}
