package io.relais.broker.loop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Frees space in the memory budget for waiting messages by dropping messages from the largest
/// backlogs. A backlog holds the messages that wait in memory for a slow client.
///
/// It works in rounds, each of which runs one task on every loop. The first round finds the size of
/// the largest backlog. Each further round cuts all backlogs to a little less than that size, until
/// the budget has room. Meanwhile, the loops stop reading from publishers.
///
/// Owner: any loop.
final class BacklogEviction {
  /// Each round of eviction shrinks the largest backlog (the messages waiting in memory for one
  /// client) by `1 / STEPS` of its size.
  private static final int STEPS = 16;

  private final List<MessageMemory> loops = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isRunning = new AtomicBoolean();

  void add(MessageMemory loop) {
    loops.add(loop);
  }

  int loops() {
    return loops.size();
  }

  boolean isRunning() {
    return isRunning.get();
  }

  void start() {
    if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
      cutAllTo(Long.MAX_VALUE);
    }
  }

  private void cutAllTo(long bytesMax) {
    var largest = new AtomicLong();
    var left = new AtomicInteger(loops.size());
    for (MessageMemory loop : loops) {
      loop.execute(
          () -> {
            try {
              largest.accumulateAndGet(loop.cutBacklogsTo(bytesMax), Math::max);
            } finally {
              // finish the round even after a failure, or publishers would stay paused forever
              if (left.decrementAndGet() == 0) {
                afterRound(largest.get(), loop.isFull());
              }
            }
          });
    }
  }

  private void afterRound(long largest, boolean isFull) {
    if (isFull && largest > 0) {
      cutAllTo(largest - Math.ceilDiv(largest, STEPS));
    } else {
      isRunning.set(false);
    }
  }
}
