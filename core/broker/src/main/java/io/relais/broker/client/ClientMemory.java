package io.relais.broker.client;

import io.relais.broker.access.TotalBudget;
import io.relais.broker.loop.NodeBudgets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The heap that connected clients use for their connections, names, subscriptions and topic
/// aliases. They share their part of the [TotalBudget] with the store.
///
/// A client that needs more than [#USUAL_BYTES] is refused earlier than the others, so a few such
/// clients cannot keep ordinary ones from connecting and subscribing. Ordinary clients may also
/// overdraw the total a little, which makes the other budgets shrink.
///
/// Owner: any thread. Limits: see "Memory budgets" in docs/limits.md.
public final class ClientMemory {
  static final long USUAL_BYTES = 16 << 10;

  private final long usualMax;
  private final long unusualMax;
  private final long accountMax;
  private final long overdraftBytes;
  // what the other budgets leave of the total
  private final LongSupplier leftBytes;
  private final LongSupplier filterBytes;
  private final LongSupplier storeBytes;
  private final AtomicLong charged = new AtomicLong();

  /// @param filterBytes the size of the subscription tree, in which clients share filters
  /// @param storeBytes the heap of the stored sessions, and of a store in memory
  public ClientMemory(
      long heapBytes, TotalBudget total, LongSupplier filterBytes, LongSupplier storeBytes) {
    long eighth = Math.max(heapBytes, NodeBudgets.HEAP_BYTES_MIN) / 8;
    this.usualMax = Math.min(5 * eighth, total.unreservedBytes());
    this.unusualMax = usualMax / 5 * 4;
    this.accountMax = 2 * eighth;
    this.overdraftBytes = eighth / 4;
    this.filterBytes = filterBytes;
    this.storeBytes = storeBytes;
    this.leftBytes = total.add(0, usualMax, this::usedWithStoreBytes);
  }

  /// The heap that connected clients use.
  public long usedBytes() {
    return charged.get() + filterBytes.getAsLong();
  }

  private long usedWithStoreBytes() {
    return usedBytes() + storeBytes.getAsLong();
  }

  /// The value of [#usedBytes] from which clients are refused that need much memory.
  public long bytesMax() {
    return Math.max(1, limit(false) - storeBytes.getAsLong());
  }

  /// The heap that the store may fill with messages. It leaves some room for large clients.
  public long storeBytesMax() {
    return limit(false) - usedBytes() - overdraftBytes;
  }

  /// The heap beyond [#storeBytesMax] that is kept for clients. The store may use it for their
  /// sessions and wills.
  public long reserveBytes() {
    return overdraftBytes + (usualMax - unusualMax) / 2;
  }

  private long limit(boolean isUsual) {
    long left = leftBytes.getAsLong();
    return isUsual ? Math.min(usualMax, left + overdraftBytes) : Math.min(unusualMax, left);
  }

  /// Returns how much connected clients must give back, because sessions that other nodes have
  /// stored need their memory.
  public long excessBytes() {
    return usedWithStoreBytes() - usualMax - overdraftBytes / 2;
  }

  public Account newAccount() {
    return new Account();
  }

  /// The memory of one connection.
  ///
  /// Owner: the connection's loop.
  public final class Account {
    private long ownBytes;
    private long sharedBytes;
    private boolean isClosed;

    private Account() {}

    /// Charges memory if there is room for it.
    ///
    /// @return false if there is no room, in which case nothing is charged
    public boolean take(long bytes) {
      long total = bytes() + bytes;
      // Charge first, so that other loops see these bytes.
      charge(bytes);
      if (total <= accountMax && usedWithStoreBytes() <= limit(total <= USUAL_BYTES)) {
        return true;
      }
      charge(-bytes);
      return false;
    }

    /// Whether [#charge] has taken more than the node can spare for any client.
    public boolean isOverdrawn() {
      return usedWithStoreBytes() > limit(true);
    }

    public long bytes() {
      return ownBytes + sharedBytes;
    }

    public boolean isUsual() {
      return bytes() <= USUAL_BYTES;
    }

    /// Charges memory without a check, or gives memory back if `bytes` is negative.
    public void charge(long bytes) {
      if (!isClosed) {
        ownBytes += bytes;
        charged.addAndGet(bytes);
      }
    }

    /// Counts memory towards this client's limits that the node counts elsewhere, such as a filter
    /// in the subscription tree.
    public void share(long bytes) {
      sharedBytes += bytes;
    }

    /// Gives back all memory. Later charges are ignored.
    public void close() {
      charge(-ownBytes);
      isClosed = true;
    }
  }
}
