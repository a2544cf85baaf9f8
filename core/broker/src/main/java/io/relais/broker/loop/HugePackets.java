package io.relais.broker.loop;

import java.util.function.LongSupplier;

/// Decides whether the heap has room for a huge packet. The node's memory budgets leave enough heap
/// for the temporary copies of ordinary messages. Huge packets need this extra check, because
/// `limits.payload-bytes` may be larger than the whole heap.
///
/// Owner: any thread.
public final class HugePackets {
  /// Smaller packets are not checked.
  public static final int BYTES_MIN = 2 << 20;

  /// How many copies of a payload can be on the heap at once on a single node: the received packet,
  /// the decoded message, two copies while the store writes it, and one when it is read back from
  /// the store.
  private static final int COPIES = 5;

  /// How many copies of a payload can be on the heap at once in a cluster. In addition to
  /// [#COPIES], there are the log entry, the message decoded from that entry, and one copy's worth
  /// for the log entries of other nodes.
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
    // In a cluster, assume that the budget for waiting messages is full. Every node must handle
    // this message, and another node may have less free memory than this one.
    long waiting = isClustered ? budgets.messagesBytesMax : budgets.messages.usedBytes();
    long free = heapBytes / 8 * 7 - waiting - usedBytes.getAsLong() + heldBytes;
    int copies = (isClustered ? CLUSTER_COPIES : COPIES) + 2 * (storedCopies - 1);
    return Math.max(BYTES_MIN, free / copies);
  }
}
