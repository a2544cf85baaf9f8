package io.relais.broker.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the memory of unfinished things on one event loop: handshakes, logins and incomplete
/// packets. If there is no more room, the oldest holder must go. So clients that never finish
/// cannot block others. But each holder has at least [#TIMEOUT_NANOS], because otherwise nobody
/// could finish in a rush. If all are newer than that, the new one must go. If a holder keeps
/// sending, [#checkProgress] gives it more time.
///
/// All loops share one [Budget]. A loop cannot end the holders of another loop, so it may exceed
/// the budget by what they have held for too long. The other loops then end these holders.
///
/// Owner: the event loop. Limits: each holder counts for at most half of the budget, so a very
/// large one is still possible. The budget is exceeded by at most half.
public final class HeldMemory {
  static final long TIMEOUT_NANOS = 2_000_000_000;
  private static final int CHECKS_MAX = 128; // in which all has to come

  /// Uses memory.
  public interface Holder {
    /// Others need the memory. The holder must release it and end its connection.
    void onCrowdedOut();

    /// How much has been received of the unfinished thing.
    default long received() {
      return 0;
    }
  }

  /// @param received the amount when its time started
  private record Held(long bytes, long sinceNanos, long received) {}

  /// Owner: any thread.
  public static final class Budget {
    private final long max;
    private final ByteBudget bytes;
    private final AtomicLong overdue = new AtomicLong(); // of holders whose time is over

    public Budget(long max) {
      this.max = max;
      this.bytes = new ByteBudget(max);
    }

    public long usedBytes() {
      return bytes.taken();
    }
  }

  private final long max;
  private final Budget budget;
  private final LongSupplier nanoTime;
  private final LinkedHashMap<Holder, Held> holders =
      new LinkedHashMap<>(); // who began first, first

  private long overdueBytes; // this loop's part of the budget's

  /// With a budget of its own.
  public HeldMemory(long max, LongSupplier nanoTime) {
    this(new Budget(max), nanoTime);
  }

  public HeldMemory(Budget budget, LongSupplier nanoTime) {
    this.max = budget.max;
    this.budget = budget;
    this.nanoTime = nanoTime;
  }

  /// The memory that all loops use. Any thread.
  public long bytes() {
    return budget.usedBytes();
  }

  public boolean isHalfFull() {
    return bytes() > max / 2;
  }

  /// Sets how much memory a holder uses in total.
  ///
  /// @return false if there is no room. Then the holder must end
  public boolean hold(Holder holder, long bytes) {
    Held before = holders.get(holder);
    long oldBytes = before == null ? 0 : before.bytes;
    long newBytes = Math.min(bytes, max / 2);
    if (newBytes > oldBytes && !makeRoom(newBytes - oldBytes, holder)) {
      crowdOut(holder);
      return false;
    }
    if (newBytes < oldBytes) {
      budget.bytes.giveBack(oldBytes - newBytes);
    }
    if (newBytes == 0) {
      holders.remove(holder);
    } else {
      holders.put(
          holder,
          before == null
              ? new Held(newBytes, nanoTime.getAsLong(), 0)
              : new Held(newBytes, before.sinceNanos, before.received));
    }
    return true;
  }

  /// The holder has finished something and starts with the next.
  public void beginAnew(Holder holder) {
    beginAnew(holder, 0);
  }

  private void beginAnew(Holder holder, long received) {
    Held held = holders.remove(holder);
    if (held != null) {
      holders.put(holder, new Held(held.bytes, nanoTime.getAsLong(), received));
    }
  }

  /// Called every second. Gives more time to holders that have received enough since the last time,
  /// so that slow connections can finish. Enough means a part of what they use. Otherwise a byte
  /// from time to time would be enough.
  public void checkProgress() {
    List<Holder> progressing = new ArrayList<>();
    holders.forEach(
        (holder, held) -> {
          if (holder.received() - held.received > held.bytes / CHECKS_MAX) {
            progressing.add(holder);
          }
        });
    progressing.forEach(holder -> beginAnew(holder, holder.received()));
  }

  public void release(Holder holder) {
    Held held = holders.remove(holder);
    if (held != null) {
      budget.bytes.giveBack(held.bytes);
    }
  }

  private boolean makeRoom(long bytes, Holder requester) {
    while (!budget.bytes.take(bytes)) {
      if (!crowdOutOldest(requester)) {
        return budget.bytes.take(bytes, Math.min(budget.overdue.get() - overdueBytes, max / 2));
      }
    }
    return true;
  }

  /// Called several times per second.
  public void makeRoomForOtherLoops() {
    boolean hasMore = true;
    while (hasMore && bytes() > max) {
      hasMore = crowdOutOldest(null);
    }
    long overdue =
        bytes() < max / 2
            ? 0
            : holders.values().stream().takeWhile(this::isOverdue).mapToLong(Held::bytes).sum();
    if (overdue != overdueBytes) {
      budget.overdue.addAndGet(overdue - overdueBytes);
      overdueBytes = overdue;
    }
  }

  /// @return false if the oldest holder may stay
  private boolean crowdOutOldest(@Nullable Holder spared) {
    Map.Entry<Holder, Held> first = holders.firstEntry();
    if (first == null || first.getKey() == spared || !isOverdue(first.getValue())) {
      return false;
    }
    crowdOut(first.getKey());
    return true;
  }

  private boolean isOverdue(Held held) {
    return nanoTime.getAsLong() - held.sinceNanos >= TIMEOUT_NANOS;
  }

  private void crowdOut(Holder holder) {
    release(holder); // first: what follows may need room itself
    holder.onCrowdedOut();
  }
}
