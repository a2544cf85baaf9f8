package io.relais.broker.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Limits the memory of unfinished things on one event loop: handshakes, logins and incomplete
/// packets. If there is no more room, the oldest holder must go. So clients that never finish
/// cannot block others. But each holder has at least [#TIMEOUT_NANOS], because otherwise nobody
/// could finish in a rush. If all are newer than that, the new one must go. If a holder keeps
/// sending, [#checkProgress] gives it more time.
///
/// Owner: the event loop. Any thread may call [#bytes()]. Limits: a [ByteBudget]. Each holder
/// counts for at most half of it, so a very large one is still possible.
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

  private final long max;
  private final ByteBudget budget;
  private final LongSupplier nanoTime;
  private final LinkedHashMap<Holder, Held> holders =
      new LinkedHashMap<>(); // who began first, first

  public HeldMemory(long max, LongSupplier nanoTime) {
    this.max = max;
    this.budget = new ByteBudget(max);
    this.nanoTime = nanoTime;
  }

  /// The memory in use. Any thread.
  public long bytes() {
    return budget.taken();
  }

  public boolean isHalfFull() {
    return bytes() > max / 2;
  }

  /// Sets how much memory a holder uses in total.
  ///
  /// @return false if there is no room. Then the holder must end
  public boolean hold(Holder who, long bytes) {
    Held before = holders.get(who);
    long had = before == null ? 0 : before.bytes;
    long has = Math.min(bytes, max / 2);
    if (has > had && !makeRoom(has - had, who)) {
      crowdOut(who);
      return false;
    }
    if (has < had) {
      budget.giveBack(had - has);
    }
    if (has == 0) {
      holders.remove(who);
    } else {
      holders.put(
          who,
          before == null
              ? new Held(has, nanoTime.getAsLong(), 0)
              : new Held(has, before.sinceNanos, before.received));
    }
    return true;
  }

  /// The holder has finished something and starts with the next.
  public void beginAnew(Holder who) {
    beginAnew(who, 0);
  }

  private void beginAnew(Holder who, long received) {
    Held held = holders.remove(who);
    if (held != null) {
      holders.put(who, new Held(held.bytes, nanoTime.getAsLong(), received));
    }
  }

  /// Called every second. Gives more time to holders that have received enough since the last time,
  /// so that slow connections can finish. Enough means a part of what they use. Otherwise a byte
  /// from time to time would be enough.
  public void checkProgress() {
    List<Holder> moving = new ArrayList<>();
    holders.forEach(
        (who, held) -> {
          if (who.received() - held.received > held.bytes / CHECKS_MAX) {
            moving.add(who);
          }
        });
    moving.forEach(who -> beginAnew(who, who.received()));
  }

  public void release(Holder who) {
    Held held = holders.remove(who);
    if (held != null) {
      budget.giveBack(held.bytes);
    }
  }

  private boolean makeRoom(long bytes, Holder forWhom) {
    while (!budget.take(bytes)) {
      Map.Entry<Holder, Held> first = holders.firstEntry();
      if (first == null
          || first.getKey() == forWhom
          || nanoTime.getAsLong() - first.getValue().sinceNanos < TIMEOUT_NANOS) {
        return false;
      }
      crowdOut(first.getKey());
    }
    return true;
  }

  private void crowdOut(Holder who) {
    release(who); // first: what follows may need room itself
    who.onCrowdedOut();
  }
}
