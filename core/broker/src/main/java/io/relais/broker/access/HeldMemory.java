package io.relais.broker.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the memory that unfinished handshakes, logins and packets hold on one event loop. When
/// there is no more room, the oldest holder is evicted, so clients that never finish cannot block
/// others. However, each holder gets at least [#TIMEOUT_NANOS], because otherwise no client could
/// finish during a surge. If all holders are newer than that, the holder that requests memory is
/// evicted instead. If a holder keeps sending, [#checkProgress] gives it more time.
///
/// All loops share one [Budget]. A loop cannot evict the holders of another loop, so it may exceed
/// the budget by the amount that the overdue holders of other loops use. The other loops then evict
/// those holders.
///
/// Owner: the event loop. Limits: each holder is charged at most half of the budget, so that a very
/// large holder still fits. The budget is exceeded by at most half.
public final class HeldMemory {
  static final long TIMEOUT_NANOS = 2_000_000_000;
  // a holder must progress fast enough to finish within this many checks
  private static final int CHECKS_MAX = 128;

  /// A user of memory, such as a connection with an unfinished handshake, login or packet.
  public interface Holder {
    /// Called when the holder is evicted because others need the memory. The holder must release
    /// the memory and close its connection.
    void onCrowdedOut();

    /// Returns how much of the unfinished handshake, login or packet has been received.
    default long received() {
      return 0;
    }
  }

  /// @param received the value of `Holder.received()` when the holder's timeout last started
  private record Held(long bytes, long sinceNanos, long received) {}

  /// The memory budget that all loops share.
  ///
  /// Owner: any thread.
  public static final class Budget {
    private final long max;
    private final ByteBudget bytes;
    // bytes used by holders whose timeout has passed
    private final AtomicLong overdue = new AtomicLong();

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
  private final LinkedHashMap<Holder, Held> holders = new LinkedHashMap<>(); // oldest first

  private long overdueBytes; // this loop's share of `budget.overdue`

  /// Creates an instance with its own budget.
  public HeldMemory(long max, LongSupplier nanoTime) {
    this(new Budget(max), nanoTime);
  }

  public HeldMemory(Budget budget, LongSupplier nanoTime) {
    this.max = budget.max;
    this.budget = budget;
    this.nanoTime = nanoTime;
  }

  /// Returns the memory that all loops use. May be called from any thread.
  public long bytes() {
    return budget.usedBytes();
  }

  public boolean isHalfFull() {
    return bytes() > max / 2;
  }

  /// Sets how much memory a holder uses in total.
  ///
  /// @return false if there is no room, in which case the holder is evicted
  public boolean hold(Holder holder, long bytes) {
    Held before = holders.get(holder);
    long oldBytes = before == null ? 0 : before.bytes;
    long newBytes = Math.min(bytes, max / 2);
    if (newBytes > oldBytes && !makeRoom(newBytes - oldBytes, holder)) {
      evict(holder);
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

  /// Restarts the timeout of a holder that has finished one item and is starting the next.
  public void restartTimeout(Holder holder) {
    restartTimeout(holder, 0);
  }

  private void restartTimeout(Holder holder, long received) {
    Held held = holders.remove(holder);
    if (held != null) {
      holders.put(holder, new Held(held.bytes, nanoTime.getAsLong(), received));
    }
  }

  /// Restarts the timeout of holders that have made enough progress, so that slow connections can
  /// finish. Called every second. The required progress is a fraction of the holder's memory,
  /// because otherwise an occasional byte would be enough.
  public void checkProgress() {
    List<Holder> progressing = new ArrayList<>();
    holders.forEach(
        (holder, held) -> {
          if (holder.received() - held.received > held.bytes / CHECKS_MAX) {
            progressing.add(holder);
          }
        });
    progressing.forEach(holder -> restartTimeout(holder, holder.received()));
  }

  public void release(Holder holder) {
    Held held = holders.remove(holder);
    if (held != null) {
      budget.bytes.giveBack(held.bytes);
    }
  }

  private boolean makeRoom(long bytes, Holder requester) {
    while (!budget.bytes.take(bytes)) {
      if (!evictOldest(requester)) {
        return budget.bytes.take(bytes, Math.min(budget.overdue.get() - overdueBytes, max / 2));
      }
    }
    return true;
  }

  /// Evicts overdue holders while the shared budget is exceeded, and publishes this loop's overdue
  /// bytes to the other loops. Called several times per second.
  public void makeRoomForOtherLoops() {
    boolean hasMore = true;
    while (hasMore && bytes() > max) {
      hasMore = evictOldest(null);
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

  /// @return false if there is no holder that may be evicted
  private boolean evictOldest(@Nullable Holder spared) {
    Map.Entry<Holder, Held> first = holders.firstEntry();
    if (first == null || first.getKey() == spared || !isOverdue(first.getValue())) {
      return false;
    }
    evict(first.getKey());
    return true;
  }

  private boolean isOverdue(Held held) {
    return nanoTime.getAsLong() - held.sinceNanos >= TIMEOUT_NANOS;
  }

  private void evict(Holder holder) {
    release(holder); // release first, because the callback may need memory itself
    holder.onCrowdedOut();
  }
}
