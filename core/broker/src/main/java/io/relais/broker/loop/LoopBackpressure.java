package io.relais.broker.loop;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Applies backpressure to messages that the applier or other nodes pass to the loops. These
/// producers cannot be paused like a socket, so their threads block here.
///
/// Owner: any thread except a loop. Limits: [NodeBudgets#transitBytesMax].
public final class LoopBackpressure {
  private static final long CHECK_INTERVAL_MILLIS = 2;

  private final int kibMax;
  private final Semaphore room;

  public LoopBackpressure(NodeBudgets budgets) {
    kibMax = (int) (budgets.transitBytesMax() / 1024);
    room = new Semaphore(kibMax);
  }

  /// Waits until there is room, and passes a task to a loop.
  ///
  /// @param bytes the size of the messages that the task delivers
  public void execute(Loop loop, long bytes, Runnable task) {
    int size = (int) Math.min(kibMax, bytes / 1024 + 1);
    room.acquireUninterruptibly(size);
    loop.inbox()
        .add(
            () -> {
              try {
                task.run();
              } finally {
                release(loop, size);
              }
            });
    loop.inbox().wake();
  }

  /// Returns `size` permits to `room`, but waits while too many messages are in flight between
  /// loops. This way, messages still count against the limit while they wait for another loop that
  /// cannot keep up.
  private void release(Loop loop, int size) {
    if (loop.isAhead()) {
      var unused =
          loop.eventLoop()
              .schedule(() -> release(loop, size), CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      room.release(size);
    }
  }
}
