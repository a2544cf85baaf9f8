package io.relais.broker.count;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A sample of the most recently dropped messages. [Counters] has the number of drops, and this
/// class shows which messages were dropped. Each reason has its own sample, so that a frequent
/// reason does not hide the others.
///
/// Owner: any thread, without a lock. Limits: for each reason, [#RECORDS_PER_SECOND] records per
/// second, of which the latest [#KEPT] are kept. A drop beyond the rate limit costs only one read
/// of an atomic counter, and a lookup among the clients whose drops are counted.
public final class Drops {
  static final int RECORDS_PER_SECOND = 10;
  static final int KEPT = 256;

  private static final Counter[] REASONS =
      Arrays.stream(Counter.ALL).filter(Counter::isDrop).toArray(Counter[]::new);

  /// A ring buffer with the records for one reason.
  private static final class Ring {
    private static final int COUNT_BITS = 8;
    private static final long COUNT_MASK = 0xFF;

    final AtomicReferenceArray<Drop> records = new AtomicReferenceArray<>(KEPT);
    final AtomicInteger next = new AtomicInteger();
    final AtomicLong secondAndCount = new AtomicLong();

    /// Reserves one of this second's record slots. Returns false if none is left.
    boolean take(long nowMillis) {
      long second = nowMillis / 1_000;
      while (true) {
        long before = secondAndCount.get();
        boolean same = before >>> COUNT_BITS == second;
        long count = same ? before & COUNT_MASK : 0;
        if (count >= RECORDS_PER_SECOND) {
          return false;
        }
        if (secondAndCount.compareAndSet(before, (second << COUNT_BITS) | (count + 1))) {
          return true;
        }
      }
    }

    void add(Drop drop) {
      records.set(Math.floorMod(next.getAndIncrement(), KEPT), drop);
    }
  }

  private final Ring[] rings = new Ring[REASONS.length];
  private final AtomicLong numbers = new AtomicLong();
  private final Map<String, AtomicLong> countsByClient = new ConcurrentHashMap<>();
  private volatile Consumer<Drop> sampleListener = drop -> {};

  private volatile @Nullable Consumer<Drop> allDropsListener;

  public Drops() {
    Arrays.setAll(rings, i -> new Ring());
  }

  /// @param listener receives each sampled drop on the thread that dropped the message, so it must
  ///   not block
  public void setSampleListener(Consumer<Drop> listener) {
    sampleListener = listener;
  }

  /// Like [#setSampleListener], but the listener receives all drops, not just a sample. These drops
  /// are not numbered, so `Drop.number` is always 0.
  public void setAllDropsListener(Consumer<Drop> listener) {
    allDropsListener = listener;
  }

  /// Counts the messages that a client misses from now on, until [#stopCounting] is called.
  public LongSupplier startCounting(String clientId) {
    var count = new AtomicLong();
    countsByClient.put(clientId, count);
    return count::get;
  }

  public void stopCounting(String clientId) {
    countsByClient.remove(clientId);
  }

  /// Counts a drop for [#startCounting], without sampling it.
  public void count(@Nullable String clientId) {
    AtomicLong count = clientId == null ? null : countsByClient.get(clientId);
    if (count != null) {
      count.incrementAndGet();
    }
  }

  public void note(
      Counter reason,
      long nowMillis,
      String topic,
      @Nullable String clientId,
      @Nullable String publisher,
      int qos,
      int payloadBytes) {
    count(clientId);
    Consumer<Drop> all = allDropsListener;
    if (all != null) {
      all.accept(new Drop(0, nowMillis, reason, topic, clientId, publisher, qos, payloadBytes));
    }
    Ring ring = rings[reason.ordinal() - REASONS[0].ordinal()];
    if (!ring.take(nowMillis)) {
      return;
    }
    var drop =
        new Drop(
            numbers.incrementAndGet(),
            nowMillis,
            reason,
            topic,
            clientId,
            publisher,
            qos,
            payloadBytes);
    ring.add(drop.shortened());
    sampleListener.accept(drop);
  }

  /// Returns the sampled drops, newest first.
  public List<Drop> recent() {
    List<Drop> all = new ArrayList<>();
    for (Ring ring : rings) {
      for (int i = 0; i < KEPT; i++) {
        Drop drop = ring.records.get(i);
        if (drop != null) {
          all.add(drop);
        }
      }
    }
    all.sort(Comparator.comparingLong(Drop::number).reversed());
    return all;
  }
}
