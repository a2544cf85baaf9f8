package io.relais.broker.loop;

import java.util.function.LongSupplier;

/// Decides whether the heap has room for a huge packet. The budgets leave room for the temporary
/// copies of ordinary messages, but `limits.payload-bytes` may be larger than the whole heap.
///
/// Owner: any thread.
public final class HugePackets {
  /// Smaller packets are not checked.
  public static final int BYTES_MIN = 2 << 20;

  /// The number of copies of a packet on a single node: the packet, its message, two copies for the
  /// store's write, and a page that is being read.
  private static final int COPIES = 5;

  /// The number of copies in a cluster, which adds the log entry, its decoded message, and the
  /// entries of other nodes.
  private static final int CLUSTER_COPIES = 8;

  private final long heapBytes;
  private final boolean isClustered;
  private final NodeBudgets budgets;
  private final LongSupplier usedBytes;

  /// @param heapBytes the heap size of the JVM, even if an embedded broker has smaller budgets
  /// @param usedBytes returns the memory used by the store, by incomplete packets and by buffered
  ///   output
  public HugePackets(
      long heapBytes, boolean isClustered, NodeBudgets budgets, LongSupplier usedBytes) {
    this.heapBytes = heapBytes;
    this.isClustered = isClustered;
    this.budgets = budgets;
    this.usedBytes = usedBytes;
  }

  /// Returns the size of the largest packet that currently fits.
  ///
  /// @param heldBytes the part of the used memory that belongs to this packet
  /// @param storedCopies how many times the store writes the payload, at least 1
  public long bytesMax(int heldBytes, int storedCopies) {
    // Every node of a cluster handles the message, and another node's budget may be full.
    long waiting = isClustered ? budgets.messages.bytesMax() : budgets.messages.usedBytes();
    long free = heapBytes / 8 * 7 - waiting - usedBytes.getAsLong() + heldBytes;
    int copies = (isClustered ? CLUSTER_COPIES : COPIES) + 2 * (storedCopies - 1);
    return Math.max(BYTES_MIN, free / copies);
  }
}
