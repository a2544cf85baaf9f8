package io.relais.broker.loop;

import io.relais.broker.access.TotalBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// A memory budget, in bytes, that all loops of a node share. Each loop borrows whole blocks for
/// its [Share], so that charging a message rarely writes to memory that other threads read.
///
/// A budget only counts bytes. The callers decide what happens when it is full. Bytes that one loop
/// has charged may be released by another loop.
///
/// Owner: any thread.
public final class SharedBudget {
  private static final long BLOCK_BYTES_MAX = 64 * 1024;
  private static final int BLOCKS_MIN = 1024;

  private final LongSupplier limit;
  private final long blockBytes;
  private final AtomicLong borrowed = new AtomicLong();
  // the limit when a loop last borrowed or returned bytes
  private volatile long bytesMax;

  SharedBudget(long bytesMax) {
    this(TotalBudget.unlimited(), bytesMax, bytesMax);
  }

  /// Creates a budget that shrinks from `max` to `min` as the other budgets of the total fill up.
  SharedBudget(TotalBudget total, long min, long max) {
    this.limit = total.add(min, max, borrowed::get);
    this.bytesMax = max;
    this.blockBytes = Math.min(BLOCK_BYTES_MAX, max / BLOCKS_MIN);
  }

  /// Returns the number of bytes that all loops have borrowed from this budget. Loops borrow whole
  /// blocks in advance, so this includes up to two unused blocks for each busy loop.
  public long usedBytes() {
    return Math.max(0, borrowed.get());
  }

  private void updateLimit() {
    long current = limit.getAsLong();
    if (current != bytesMax) {
      bytesMax = current;
    }
  }

  Share newShare() {
    return new Share();
  }

  /// One loop's handle for charging the budget.
  ///
  /// Owner: the loop.
  public final class Share {
    // bytes that this loop has borrowed from the shared budget, but not charged yet
    private long unused;

    /// @param bytes the number of bytes to charge, or a negative number to release bytes
    public void charge(long bytes) {
      unused -= bytes;
      if (unused < 0 || unused > 2 * blockBytes) {
        keepUnused(blockBytes);
      }
    }

    /// Charges the bytes only if they fit.
    public boolean tryCharge(long bytes) {
      boolean fits = usedBytes() + bytes <= bytesMax;
      if (fits) {
        charge(bytes);
      }
      return fits;
    }

    /// The bytes that all loops use.
    long usedBytes() {
      return borrowed.get() - unused;
    }

    long bytesMax() {
      return bytesMax;
    }

    public boolean isFull() {
      return usedBytes() >= bytesMax;
    }

    boolean isHalfFull() {
      return usedBytes() >= bytesMax / 2;
    }

    /// Returns the unused bytes to the shared budget. Called regularly, so that an idle loop holds
    /// no blocks, and the limit follows the other budgets.
    void returnUnused() {
      keepUnused(0);
    }

    private void keepUnused(long bytes) {
      borrowed.addAndGet(bytes - unused);
      unused = bytes;
      updateLimit();
    }
  }
}
