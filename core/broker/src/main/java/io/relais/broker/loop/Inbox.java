package io.relais.broker.loop;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The queue of tasks that bring messages to a loop. An event loop reads its sockets before it runs
/// its tasks. So a PUBLISH that it has just read could overtake older messages that are still in
/// this queue, even if they have already been acknowledged. To prevent this, the loop can check
/// whether its inbox holds such messages.
///
/// Owner: any thread adds tasks, and the loop runs them. Limits: the senders limit how much they
/// add.
public final class Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

  private final Executor loop;
  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  // incremented before a task is added, so it is never less than the number of queued tasks
  private final AtomicInteger size = new AtomicInteger();
  private final Runnable run = this::run;
  private boolean isRunning;

  Inbox(Executor loop) {
    this.loop = loop;
  }

  /// Adds a task. The caller must [#wake] the loop afterwards.
  public void add(Runnable task) {
    size.incrementAndGet();
    tasks.add(task);
  }

  /// Schedules the added tasks. They run before any task that the caller submits to the event loop
  /// after this call.
  public void wake() {
    loop.execute(run);
  }

  /// Whether a message that the loop delivers now would overtake one in the inbox.
  public boolean hasEarlierMessages() {
    return size.get() > 0 && !isRunning;
  }

  /// Runs the tasks that have arrived so far. The loop must not be in the middle of a delivery.
  public void run() {
    int arrived = size.get();
    if (arrived == 0 || isRunning) {
      return;
    }
    isRunning = true;
    try {
      for (Runnable task; arrived > 0 && (task = tasks.poll()) != null; arrived--) {
        size.decrementAndGet();
        runOne(task);
      }
    } finally {
      isRunning = false;
    }
  }

  private static void runOne(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) { // one failure must not block the remaining tasks
      LOG.error("Messages for an event loop were lost because of an internal error", e);
    }
  }
}
