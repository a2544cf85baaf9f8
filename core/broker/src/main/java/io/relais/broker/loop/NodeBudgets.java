package io.relais.broker.loop;

import io.netty.util.internal.PlatformDependent;
import io.relais.broker.access.ByteBudget;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.view.BudgetUsage;
import java.util.concurrent.atomic.AtomicLong;

/// How much memory all clients of a node may use together, whatever the number of loops. Each loop
/// uses these budgets through its [LoopBudgets]. The budgets are also listed in docs/limits.md.
///
/// Owner: any thread.
public final class NodeBudgets {
  // Minimum budgets, for an embedded broker with very little memory.
  private static final long STRANGERS_BYTES_MIN = 1 << 20;
  private static final long UNFINISHED_BYTES_MIN = 4 << 20;

  /// The upper bound of [#transitBytesMax]. Letting more bytes wait between threads would only add
  /// latency.
  private static final long TRANSIT_BYTES_MAX = 32 << 20;

  private static final long TRANSIT_BYTES_MIN = 1 << 20;

  final HeldMemory.Budget strangers;
  final HeldMemory.Budget unfinished;
  final ByteBudget newerRetained;
  final SharedBudget messages;
  final SharedBudget windows;
  final SharedBudget readAhead;
  final SharedBudget spareWindowEntries;
  final SharedBudget outputArrays;
  final SharedBudget spareArrays;
  final SharedBudget unsent;
  final LargePayloads payloads = new LargePayloads();
  final BacklogEviction eviction = new BacklogEviction();

  private final long transitBytesMax;
  private final AtomicLong handOffBytes = new AtomicLong();

  /// @param heapBytes the broker's share of the heap. This value also limits the use of direct
  ///   memory
  public NodeBudgets(long heapBytes) {
    strangers = new HeldMemory.Budget(Math.max(heapBytes / 8, STRANGERS_BYTES_MIN));
    unfinished = new HeldMemory.Budget(Math.max(heapBytes / 8, UNFINISHED_BYTES_MIN));
    newerRetained = new ByteBudget(Math.max(heapBytes / 32, 1));
    messages = new SharedBudget(heapBytes / 4);
    windows = new SharedBudget(heapBytes / 16);
    readAhead = new SharedBudget(heapBytes / 16);
    spareWindowEntries = new SharedBudget(heapBytes / 128);
    outputArrays = new SharedBudget(heapBytes / 16);
    spareArrays = new SharedBudget(heapBytes / 32);
    unsent = new SharedBudget(Math.min(heapBytes, PlatformDependent.maxDirectMemory()) / 2);
    transitBytesMax = Math.clamp(heapBytes / 16, TRANSIT_BYTES_MIN, TRANSIT_BYTES_MAX);
  }

  /// Returns the maximum size of the messages that may be in transit between threads. The limit
  /// applies separately to each path, such as from the applier to the loops, or between the loops.
  public long transitBytesMax() {
    return transitBytesMax;
  }

  /// @param bytes the size of the messages that are handed from one loop to another, or the negated
  ///   size once they have arrived
  public void chargeHandOff(long bytes) {
    handOffBytes.addAndGet(bytes);
  }

  /// @param unchargedBytes the size of the messages that the calling loop has collected for other
  ///   loops but not yet passed to [#chargeHandOff]
  public boolean areHandOffsFull(long unchargedBytes) {
    return handOffBytes.get() + unchargedBytes > transitBytesMax;
  }

  public BudgetUsage usage() {
    return new BudgetUsage(
        strangers.usedBytes(),
        unfinished.usedBytes(),
        messages.usedBytes() + readAhead.usedBytes(),
        windows.usedBytes(),
        outputArrays.usedBytes() + unsent.usedBytes());
  }
}
