package io.relais.broker.access;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// A budget that no single holder, such as an address or an account, can use up. A request is
/// granted only if the holder's total afterwards is no larger than the amount that remains free. A
/// single holder can therefore take at most half of the budget, each of several holders gets less,
/// and there is always room for a new holder.
///
/// Everything that is taken must be given back exactly once.
///
/// Owner: any thread. Limits: one entry per holder that has taken something.
public final class FairBudget {
  private final AtomicLong left;
  private final ConcurrentHashMap<String, Long> taken = new ConcurrentHashMap<>();

  public FairBudget(long max) {
    left = new AtomicLong(max);
  }

  /// @param holder an address from [Client#network], or an account
  /// @return false if there is not enough room, in which case nothing is taken
  public boolean take(String holder, long amount) {
    long rest = left.addAndGet(-amount);
    if (taken.merge(holder, amount, Long::sum) <= rest) {
      return true;
    }
    giveBack(holder, amount);
    return false;
  }

  public void giveBack(String holder, long amount) {
    taken.computeIfPresent(holder, (unused, all) -> all == amount ? null : all - amount);
    left.addAndGet(amount);
  }

  /// Returns the amount that is still free.
  long left() {
    return left.get();
  }
}
