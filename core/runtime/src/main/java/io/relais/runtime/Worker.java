package io.relais.runtime;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// A daemon thread that repeats a task. The task returns how long to pause instead of sleeping, so
/// a test can call it without a thread. If the task throws, the exception is logged and the task
/// runs again after a second.
///
/// Owner: any thread.
public final class Worker implements AutoCloseable {
  /// A pause that lasts until [#wake] is called.
  public static final Duration UNTIL_WOKEN = Duration.ofNanos(Long.MAX_VALUE);

  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

  /// Runs only on the worker's thread, and may block.
  public interface Task {
    /// @return the pause before the next step
    Duration step() throws InterruptedException;

    /// Called once, after the last step.
    default void onStop() {}
  }

  private final Task task;
  private final Thread thread;
  private final Semaphore wakes = new Semaphore(0);
  private final Interval errorLog = new Interval(Clock.SYSTEM, Duration.ofMinutes(1));
  private volatile boolean stopped;
  private Duration firstPause = Duration.ZERO;

  private Worker(Thread.Builder threads, String name, Task task) {
    this.task = task;
    thread = threads.name("relais-" + name).unstarted(this::run);
  }

  /// Creates a worker for a task that mostly blocks.
  public static Worker virtual(String name, Task task) {
    return new Worker(Threads.light(), name, task);
  }

  /// Creates a worker on a platform thread, for a task that runs long computations, calls native
  /// code, or polls every few seconds. Polling on a virtual thread is more expensive, because each
  /// timeout wakes two or three platform threads.
  public static Worker platform(String name, Task task) {
    return new Worker(Thread.ofPlatform().daemon(), name, task);
  }

  public void start() {
    thread.start();
  }

  public void startAfter(Duration pause) {
    firstPause = pause;
    start();
  }

  /// Ends the current pause, or skips the next pause if a step is running. Takes no lock.
  public void wake() {
    if (wakes.availablePermits() == 0) {
      wakes.release();
    }
  }

  private void run() {
    try {
      pause(firstPause);
      while (!stopped) {
        pause(step());
      }
    } catch (InterruptedException e) {
      LOG.debug("{} is stopping", thread.getName());
    } finally {
      task.onStop();
    }
  }

  private void pause(Duration time) throws InterruptedException {
    if (wakes.tryAcquire(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS)) {
      wakes.drainPermits();
    }
  }

  private Duration step() throws InterruptedException {
    try {
      return task.step();
    } catch (RuntimeException e) {
      LOG.atLevel(!stopped && errorLog.tryStart() ? Level.ERROR : Level.DEBUG)
          .log("{} failed because of an internal error, and will retry", thread.getName(), e);
      return AFTER_FAILURE;
    }
  }

  public boolean isStopped() {
    return stopped;
  }

  /// Stops the worker after the current step has finished. Does not block.
  public void stop() {
    stopped = true;
    wake();
  }

  /// @return false if the thread is still running after this time
  public boolean awaitEnd(Duration timeout) throws InterruptedException {
    return !thread.isAlive() || thread.join(timeout);
  }

  /// Stops the worker, and interrupts the current step. Does not block.
  @Override
  public void close() {
    stopped = true;
    // Interrupt before wake(). Otherwise, an idle worker could wake up first, and the interrupt
    // would hit the task's `onStop`.
    thread.interrupt();
    wake();
  }

  public void closeAndWait(Duration timeout) {
    close();
    try {
      if (!awaitEnd(timeout)) {
        LOG.warn("{} is still busy after being asked to stop", thread.getName());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
