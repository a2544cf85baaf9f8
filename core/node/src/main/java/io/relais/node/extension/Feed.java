package io.relais.node.extension;

import io.relais.spi.Broker;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes messages or events to a listener on a dedicated thread, so that a slow listener never
/// delays the producer.
///
/// Owner: any thread. Limits: the total bytes of queued items. Above the limit, new items are
/// dropped and counted.
final class Feed implements Broker.Listening {
  private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(5);

  private record Item(Runnable call, int bytes) {}

  private static final Item END = new Item(() -> {}, 0);

  private final String name;
  private final long bytesMax;
  private final BlockingQueue<Item> waiting = new LinkedBlockingQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private volatile @Nullable Thread thread;

  Feed(String name, long bytesMax) {
    this.name = name;
    this.bytesMax = bytesMax;
  }

  void offer(int bytes, Runnable call) {
    if (waitingBytes.get() > bytesMax) {
      dropped.incrementAndGet();
    } else {
      waitingBytes.addAndGet(bytes);
      waiting.add(new Item(call, bytes));
    }
  }

  /// Starts the thread that calls the listener.
  ///
  /// @param first runs on that thread before any queued item
  void start(Runnable first) {
    Thread feedThread =
        Thread.ofPlatform().daemon().name("relais-subscription").unstarted(() -> run(first));
    // set before the thread starts, because the listener may call methods that read this field
    thread = feedThread;
    feedThread.start();
  }

  private void run(Runnable first) {
    try {
      first.run();
      long reportedDrops = 0;
      for (Item next = waiting.take(); next != END && !isClosed(); next = waiting.take()) {
        waitingBytes.addAndGet(-next.bytes);
        if (dropped.get() > 2 * reportedDrops) {
          reportedDrops = dropped.get();
          LOG.warn(
              "The listener of {} is too slow, and has missed {} calls so far",
              name,
              reportedDrops);
        }
        call(next.call);
      }
    } catch (InterruptedException e) {
      LOG.debug("The listener of {} is stopping", name);
    }
  }

  void call(Runnable listener) {
    try {
      if (!isClosed()) {
        listener.run();
      }
    } catch (Throwable e) { // catch errors too, such as a failed assertion in the listener
      LOG.error("The listener of {} has failed", name, e);
    }
  }

  /// Returns a future that completes when the listener has handled all currently queued items.
  CompletableFuture<?> caughtUp(Thread waiter) {
    var done = new CompletableFuture<Boolean>();
    waiting.add(new Item(() -> done.complete(true), 0));
    return thread == waiter
        ? CompletableFuture.completedFuture(true)
        : CompletableFuture.anyOf(done, closed);
  }

  /// Called when the node has stopped. Gives the listener a few seconds to handle the queued items.
  void finish() {
    waiting.add(END);
    Thread feedThread = thread;
    try {
      if (feedThread != null
          && feedThread != Thread.currentThread()
          && !feedThread.join(FINISH_TIMEOUT)) {
        LOG.warn(
            "The listener of {} was interrupted, and will miss {} calls", name, waiting.size() - 1);
        close();
        feedThread.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void onClosed(Runnable action) {
    closed.thenRun(action);
  }

  boolean isCalling() {
    return thread == Thread.currentThread();
  }

  boolean isClosed() {
    return closed.isDone();
  }

  @Override
  public long dropped() {
    return dropped.get();
  }

  @Override
  public void close() {
    if (closed.complete(true)) {
      waiting.clear();
      waiting.add(END);
    }
  }
}
