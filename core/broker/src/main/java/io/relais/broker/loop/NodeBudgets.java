package io.relais.broker.loop;

import io.netty.util.internal.PlatformDependent;
import io.relais.broker.access.ByteBudget;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.access.TotalBudget;
import io.relais.broker.view.BudgetUsage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// How much memory all clients of a node may use together, whatever the number of loops. Each loop
/// uses these budgets through its [LoopBudgets]. The budgets are also listed in docs/limits.md.
///
/// Owner: any thread.
public final class NodeBudgets {
  /// The smallest heap that the limits assume, for an embedded broker with very little memory.
  public static final long HEAP_BYTES_MIN = 16 << 20;

  /// The heap of an idle node, and of one password check.
  private static final long PROGRAM_BYTES = 50 << 20;

  private static final long CLIENT_BYTES_MIN = 48 << 20;
  private static final long LOG_CACHE_BYTES_MAX = 96 << 20;

  /// The factor by which a budget can shrink when the total is full.
  private static final int SHRINK_MAX = 8;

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
  final long messagesBytesMax;

  private final TotalBudget total;
  private final long transitBytesMax;
  private final AtomicLong handOffBytes = new AtomicLong();

  /// @param heapBytes the broker's share of the heap. This value also limits the use of direct
  ///   memory
  public NodeBudgets(long heapBytes, boolean isClustered) {
    total = total(Math.max(heapBytes, HEAP_BYTES_MIN), isClustered);
    strangers = held(total, heapBytes / 8, STRANGERS_BYTES_MIN);
    newerRetained = new ByteBudget(total, heapBytes / 32 / SHRINK_MAX, Math.max(heapBytes / 32, 1));
    messagesBytesMax = heapBytes / 4;
    SharedBudget waiting = shared(messagesBytesMax);
    messages = waiting;
    // A publisher must not be disconnected because messages wait for slow subscribers, so its
    // packet may take the memory that those messages can give back.
    LongSupplier yielded =
        () -> Math.clamp(waiting.usedBytes() - messagesBytesMax / SHRINK_MAX, 0, heapBytes / 16);
    unfinished = held(total.withOverdraft(yielded), heapBytes / 8, UNFINISHED_BYTES_MIN);
    windows = shared(heapBytes / 16);
    readAhead = shared(heapBytes / 16);
    spareWindowEntries = shared(heapBytes / 128);
    outputArrays = shared(heapBytes / 16);
    spareArrays = shared(heapBytes / 32);
    unsent = new SharedBudget(Math.min(heapBytes, PlatformDependent.maxDirectMemory()) / 2);
    transitBytesMax = Math.clamp(heapBytes / 16, TRANSIT_BYTES_MIN, TRANSIT_BYTES_MAX);
  }

  /// Leaves room for the program itself, for messages between threads, and for the newest entries
  /// of a cluster's log. An embedded broker's program lives outside of its share of the heap.
  private static TotalBudget total(long heapBytes, boolean isClustered) {
    long logBytes = isClustered ? Math.min(heapBytes / 10, LOG_CACHE_BYTES_MAX) : 0;
    long outsideBytes = Runtime.getRuntime().maxMemory() - heapBytes;
    long programBytes = Math.clamp(PROGRAM_BYTES - outsideBytes, 0, PROGRAM_BYTES);
    // On a small heap, clients still need more room than the stored sessions can take.
    long clientBytesMin =
        Math.max(heapBytes / 16 * 7, Math.min(heapBytes / 8 * 5, CLIENT_BYTES_MIN));
    return new TotalBudget(heapBytes - programBytes - heapBytes / 16 - logBytes, clientBytesMin);
  }

  private static HeldMemory.Budget held(TotalBudget total, long bytes, long bytesMin) {
    return new HeldMemory.Budget(
        total, Math.max(bytes / SHRINK_MAX, bytesMin), Math.max(bytes, bytesMin));
  }

  private SharedBudget shared(long bytes) {
    return new SharedBudget(total, bytes / SHRINK_MAX, bytes);
  }

  /// The total that these budgets share with connected clients and the store.
  public TotalBudget total() {
    return total;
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
