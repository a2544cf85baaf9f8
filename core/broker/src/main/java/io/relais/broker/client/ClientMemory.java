package io.relais.broker.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The heap that connected clients use for their connections, names, subscriptions and topic
/// aliases. They share their part of the heap with the store.
///
/// A client that needs more than [#USUAL_BYTES] is refused earlier than the others, so a few such
/// clients cannot keep ordinary ones from connecting and subscribing.
///
/// Owner: any thread. Limits: see "Memory budgets" in docs/limits.md.
public final class ClientMemory {
  static final long USUAL_BYTES = 16 << 10;

  /// The smallest heap that the limits assume, for an embedded broker with very little memory.
  private static final long HEAP_BYTES_MIN = 16 << 20;

  private final long usualMax;
  private final long unusualMax;
  private final long accountMax;
  private final LongSupplier filterBytes;
  private final LongSupplier storeBytes;
  private final AtomicLong charged = new AtomicLong();

  /// @param filterBytes the size of the subscription tree, in which clients share filters
  /// @param storeBytes the heap of the stored sessions, and of a store in memory
  public ClientMemory(long heapBytes, LongSupplier filterBytes, LongSupplier storeBytes) {
    long eighth = Math.max(heapBytes, HEAP_BYTES_MIN) / 8;
    this.unusualMax = 4 * eighth;
    this.usualMax = unusualMax + eighth;
    this.accountMax = 2 * eighth;
    this.filterBytes = filterBytes;
    this.storeBytes = storeBytes;
  }

  /// The heap that connected clients use.
  public long usedBytes() {
    return charged.get() + filterBytes.getAsLong();
  }

  /// The value of [#usedBytes] from which clients are refused that need much memory.
  public long bytesMax() {
    return Math.max(1, unusualMax - storeBytes.getAsLong());
  }

  private boolean isWithin(long max) {
    return usedBytes() + storeBytes.getAsLong() <= max;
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
      long total = ownBytes + sharedBytes + bytes;
      // Charge first, so that other loops see these bytes.
      charge(bytes);
      if (total <= accountMax && isWithin(total <= USUAL_BYTES ? usualMax : unusualMax)) {
        return true;
      }
      charge(-bytes);
      return false;
    }

    /// Whether [#charge] has taken more than the node can spare for any client.
    public boolean isOverdrawn() {
      return !isWithin(usualMax);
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
