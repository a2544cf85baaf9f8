package io.relais.broker.access;

import java.util.concurrent.atomic.AtomicLong;

/// Limits how much memory several clients may use together, so that many small buffers cannot fill
/// the heap.
///
/// All bytes that are taken must be given back exactly once.
///
/// Owner: any thread.
public final class ByteBudget {
  private final long max;
  private final AtomicLong taken = new AtomicLong();

  public ByteBudget(long max) {
    if (max <= 0) {
      throw new IllegalArgumentException("a budget of " + max + " bytes");
    }
    this.max = max;
  }

  /// @return false if there is not enough room, in which case nothing is taken
  public boolean take(long bytes) {
    return take(bytes, 0);
  }

  /// @param excessMax the number of bytes by which the budget may be exceeded
  boolean take(long bytes, long excessMax) {
    if (taken.addAndGet(bytes) <= max + excessMax) {
      return true;
    }
    taken.addAndGet(-bytes);
    return false;
  }

  public void giveBack(long bytes) {
    taken.addAndGet(-bytes);
  }

  /// The number of bytes in use.
  public long taken() {
    return taken.get();
  }
}
