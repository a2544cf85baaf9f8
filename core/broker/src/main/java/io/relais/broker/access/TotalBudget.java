package io.relais.broker.access;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/// The heap that a node's memory budgets may use together. Their maximums add up to more than that,
/// so a budget gets only what the others leave. Its minimum is always reserved for it.
///
/// Owner: any thread. Limits: see "Memory budgets" in docs/limits.md.
public final class TotalBudget {
  private record Part(long bytesMin, LongSupplier usedBytes) {
    long claimedBytes() {
      return Math.max(bytesMin, usedBytes.getAsLong());
    }
  }

  private final long bytesMax;
  private final long unreservedMin;
  private final LongSupplier overdraft;
  private final List<Part> parts;

  /// @param unreservedMin the least that the minimums must leave, even if that exceeds `bytesMax`
  public TotalBudget(long bytesMax, long unreservedMin) {
    this(bytesMax, unreservedMin, () -> 0, new CopyOnWriteArrayList<>());
  }

  private TotalBudget(long bytesMax, long unreservedMin, LongSupplier overdraft, List<Part> parts) {
    this.bytesMax = bytesMax;
    this.unreservedMin = unreservedMin;
    this.overdraft = overdraft;
    this.parts = parts;
  }

  /// Returns the same total, for a budget that may exceed it and so make the others shrink.
  public TotalBudget withOverdraft(LongSupplier bytes) {
    return new TotalBudget(bytesMax, unreservedMin, bytes, parts);
  }

  /// Returns a total that never limits its budgets.
  public static TotalBudget unlimited() {
    return new TotalBudget(Long.MAX_VALUE / 2, 0);
  }

  /// Adds a budget.
  ///
  /// @return the budget's current limit. The limit falls below the usage if other budgets have
  ///   exceeded the total
  public LongSupplier add(long min, long max, LongSupplier usedBytes) {
    var part = new Part(min, usedBytes);
    parts.add(part);
    return () -> Math.clamp(bytesLeftFor(part), min, max);
  }

  private long bytesLeftFor(Part part) {
    long reserved = 0;
    long claimed = 0;
    for (Part other : parts) {
      reserved += other.bytesMin;
      claimed += other == part ? 0 : other.claimedBytes();
    }
    return Math.max(bytesMax, reserved + unreservedMin) + overdraft.getAsLong() - claimed;
  }

  /// Returns the most that a budget could use if all others were empty.
  public long unreservedBytes() {
    return Math.max(unreservedMin, bytesMax - parts.stream().mapToLong(Part::bytesMin).sum());
  }
}
