package io.relais.broker.access;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A thread pool for tasks that would block a loop. Addresses are served round-robin, so an address
/// with many tasks does not delay the others. Idle threads exit.
///
/// Owner: any thread. A lock protects `waiting`. Limits: none here. The caller limits the tasks
/// with a [FairBudget].
public final class Workers implements AutoCloseable {
  private static final long IDLE_SECONDS = 10;

  private final LinkedHashMap<String, ArrayDeque<Runnable>> waiting = new LinkedHashMap<>();
  private final ThreadPoolExecutor pool;

  /// @param name the prefix of the thread names
  public Workers(String name, int threads) {
    pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name, 0).factory());
    pool.allowCoreThreadTimeOut(true);
  }

  /// @param address the client address whose queue the task joins
  /// @return false if the pool has been shut down
  public boolean execute(String address, Runnable task) {
    synchronized (waiting) {
      if (pool.isShutdown()) {
        return false;
      }
      waiting.computeIfAbsent(address, unused -> new ArrayDeque<>(1)).add(task);
      pool.execute(this::runNext);
      return true;
    }
  }

  private void runNext() {
    Runnable next = next();
    if (next != null) {
      next.run();
    }
  }

  private @Nullable Runnable next() {
    synchronized (waiting) {
      var first = waiting.pollFirstEntry();
      if (first == null) {
        return null;
      }
      Runnable task = first.getValue().poll();
      if (!first.getValue().isEmpty()) {
        waiting.put(first.getKey(), first.getValue()); // move to the back of the queue
      }
      return task;
    }
  }

  /// Shuts down the pool. Tasks that are already waiting still run.
  @Override
  public void close() {
    synchronized (waiting) {
      pool.shutdown();
    }
  }
}
