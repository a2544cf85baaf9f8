package io.relais.broker.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the memory that unfinished handshakes, logins and packets hold on one event loop. Each
/// connection that holds such memory is a [Holder]. When there is no more room, the oldest holder
/// is evicted (disconnected), so clients that never finish cannot block others.
///
/// A holder can be evicted for others only once it is overdue, that is, after [#TIMEOUT_NANOS].
/// Otherwise, no client could finish during a surge. If no holder is overdue, the holder that
/// requests memory is evicted instead. [#checkProgress] restarts the timeout of a holder that keeps
/// sending.
///
/// All loops share one [Budget], but a loop can evict only its own holders. So a loop may
/// temporarily exceed the budget by the amount that overdue holders on other loops use. Those loops
/// then evict their overdue holders.
///
/// Owner: the event loop. Limits: a holder counts as at most half of the budget, even if it uses
/// more, so that a very large packet still fits. The budget is exceeded by at most half.
public final class HeldMemory {
  static final long TIMEOUT_NANOS = 2_000_000_000;
  // Sets how much progress restarts a connection's timeout. A connection that holds N bytes of
  // memory must receive more than N / `CHECKS_MAX` new bytes.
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

  /// The memory that one holder uses, and when its timeout last started.
  ///
  /// @param received the value of `Holder.received()` at that time
  private record Held(long bytes, long sinceNanos, long received) {}

  /// The memory budget that all loops share.
  ///
  /// Owner: any thread.
  public static final class Budget {
    private final ByteBudget bytes;
    // bytes held by connections that have exceeded `TIMEOUT_NANOS`, and so may be evicted
    private final AtomicLong overdue = new AtomicLong();

    Budget(long max) {
      this(TotalBudget.unlimited(), max, max);
    }

    public Budget(TotalBudget total, long min, long max) {
      this.bytes = new ByteBudget(total, min, max);
    }

    public long usedBytes() {
      return bytes.taken();
    }
  }

  private final Budget budget;
  private final LongSupplier nanoTime;
  private final LinkedHashMap<Holder, Held> holders = new LinkedHashMap<>(); // oldest first

  // the bytes held by this loop's timed-out connections, included in `budget.overdue`
  private long overdueBytes;

  /// Creates an instance with its own budget.
  public HeldMemory(long max, LongSupplier nanoTime) {
    this(new Budget(max), nanoTime);
  }

  public HeldMemory(Budget budget, LongSupplier nanoTime) {
    this.budget = budget;
    this.nanoTime = nanoTime;
  }

  /// Returns the memory that all loops use. May be called from any thread.
  public long bytes() {
    return budget.usedBytes();
  }

  public boolean isHalfFull() {
    return bytes() > limit() / 2;
  }

  private long limit() {
    return budget.bytes.limit();
  }

  /// Sets how much memory a holder uses in total.
  ///
  /// @return false if there is no room, in which case the holder is evicted
  public boolean hold(Holder holder, long bytes) {
    Held before = holders.get(holder);
    long oldBytes = before == null ? 0 : before.bytes;
    long newBytes = Math.min(bytes, limit() / 2);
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

  /// Restarts the timeout of a connection that has finished one handshake, login or packet, and is
  /// starting the next.
  public void restartTimeout(Holder holder) {
    restartTimeout(holder, 0);
  }

  private void restartTimeout(Holder holder, long received) {
    Held held = holders.remove(holder);
    if (held != null) {
      holders.put(holder, new Held(held.bytes, nanoTime.getAsLong(), received));
    }
  }

  /// Restarts the timeout of each connection that has received enough new bytes, so that slow
  /// clients can finish their handshake, login or packet. Called every second. A connection must
  /// have received a fixed fraction of the memory that it holds, because otherwise it could keep
  /// that memory by sending an occasional byte.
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
        return budget.bytes.take(bytes, Math.min(budget.overdue.get() - overdueBytes, limit() / 2));
      }
    }
    return true;
  }

  /// While the memory budget that all loops share is exceeded, closes this loop's connections that
  /// have held memory for longer than the timeout. Then tells the other loops how many bytes the
  /// remaining timed-out connections hold. Called several times per second.
  public void makeRoomForOtherLoops() {
    boolean hasMore = true;
    while (hasMore && bytes() > limit()) {
      hasMore = evictOldest(null);
    }
    long overdue =
        bytes() < limit() / 2
            ? 0
            : holders.values().stream().takeWhile(this::isOverdue).mapToLong(Held::bytes).sum();
    if (overdue != overdueBytes) {
      budget.overdue.addAndGet(overdue - overdueBytes);
      overdueBytes = overdue;
    }
  }

  /// @return false if no connection may be closed to free its memory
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
