package io.relais.broker.loop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Makes room in the budget for waiting messages, at the expense of the sessions that hold most.
///
/// It works in rounds of one task for each loop. The first round finds the size of the largest
/// backlog. Each further round cuts all backlogs to a little less than the largest, until the
/// budget has room. Loops stop reading from publishers meanwhile.
///
/// Owner: any loop.
final class BacklogEviction {
  /// A round cuts off this part of the largest backlog.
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
            } finally { // publishers must not stay paused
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
